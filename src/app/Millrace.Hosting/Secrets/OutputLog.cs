namespace Millrace.Hosting.Secrets;

/// <summary>
/// Whether what this process prints goes into a log that is kept and that others read: systemd's journal, or the log of
/// a container. A terminal, a file and a program that reads are none.
/// </summary>
internal static class OutputLog
{
    private const string JournalVariable = "JOURNAL_STREAM";
    private const int FirstProcess = 1;

    /// <summary>Of stdout.</summary>
    public static bool TakesOutput() => Takes(
        Environment.GetEnvironmentVariable(JournalVariable), Target(), Environment.ProcessId,
        Console.IsOutputRedirected);

    /// <summary>The same of what is known of a process.</summary>
    /// <param name="journal">What systemd says of the journal's socket, as <c>device:inode</c>; null: nothing.</param>
    /// <param name="target">What stdout is by /proc: <c>socket:[inode]</c>, <c>pipe:[inode]</c>, a file.</param>
    /// <param name="processId">1 for the main process of a container, whose pipe is read by what keeps its log.</param>
    /// <param name="isRedirected">Whether stdout is no terminal.</param>
    public static bool Takes(string? journal, string target, int processId, bool isRedirected)
    {
        // Children inherit the variable too, and may print elsewhere: the socket tells.
        var inode = journal?.Split(':') is [_, var found] ? found : null;
        if (inode is not null && target == $"socket:[{inode}]") return true;
        return processId == FirstProcess && isRedirected && target.StartsWith("pipe:", StringComparison.Ordinal);
    }

    private static string Target()
    {
        try
        {
            return File.ResolveLinkTarget("/proc/self/fd/1", returnFinalTarget: false)?.Name ?? "";
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
