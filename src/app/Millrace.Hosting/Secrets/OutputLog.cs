namespace Millrace.Hosting.Secrets;

/// <summary>
/// Detects whether stdout goes to a persistent log that other users can read: the systemd journal or a container log.
/// Terminals, files and pipes to other programs do not count as logs.
/// </summary>
internal static class OutputLog
{
    private const string JournalVariable = "JOURNAL_STREAM";
    private const int FirstProcess = 1;

    /// <summary>Determines whether this process's stdout goes to a log.</summary>
    public static bool CapturesStdout() => IsLog(
        Environment.GetEnvironmentVariable(JournalVariable), GetStdoutTarget(), Environment.ProcessId,
        Console.IsOutputRedirected);

    /// <summary>Determines from the given process properties whether stdout goes to a log.</summary>
    /// <param name="journal">The value of JOURNAL_STREAM (<c>device:inode</c>), or null if it is not set.</param>
    /// <param name="target">
    /// The target of stdout in /proc: <c>socket:[inode]</c>, <c>pipe:[inode]</c> or a file name.
    /// </param>
    /// <param name="processId">
    /// The process ID. A container's main process has ID 1, and its stdout pipe goes to the container log.
    /// </param>
    /// <param name="isRedirected">Whether stdout is not a terminal.</param>
    public static bool IsLog(string? journal, string target, int processId, bool isRedirected)
    {
        // Child processes inherit the variable even if their stdout is redirected, so compare the socket's inode.
        var inode = journal?.Split(':') is [_, var found] ? found : null;
        if (inode is not null && target == $"socket:[{inode}]") return true;
        return processId == FirstProcess && isRedirected && target.StartsWith("pipe:", StringComparison.Ordinal);
    }

    private static string GetStdoutTarget()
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
