namespace Millrace.Hosting.Secrets;

/// <summary>
/// Detects whether output goes to a persistent log that other users can read: the systemd journal or a container log.
/// Other terminals, files and pipes do not count as logs.
/// </summary>
internal static class OutputLog
{
    private const string Stdout = "/proc/self/fd/1";

    /// <summary>Determines whether this process's stdout goes to a log.</summary>
    public static bool CapturesStdout() => IsJournal(Stdout) || IsContainerLog();

    /// <summary>Determines whether this process's stderr goes to the systemd journal.</summary>
    public static bool IsStderrJournal() => IsJournal("/proc/self/fd/2");

    // Child processes inherit the variable (device:inode) even if their output is redirected, so compare the inode.
    private static bool IsJournal(string descriptor) =>
        Environment.GetEnvironmentVariable("JOURNAL_STREAM")?.Split(':') is [_, var inode]
        && GetTarget(descriptor) == $"socket:[{inode}]";

    // A container's log records the pipe or terminal of its first process. That process can be an init or a shell that
    // shares its stdout with this one. On a host, the first process writes to /dev/null.
    private static bool IsContainerLog()
    {
        var target = GetTarget(Stdout);
        var isPipe = target.StartsWith("pipe:", StringComparison.Ordinal);
        if (!isPipe && Console.IsOutputRedirected) return false;
        return Environment.ProcessId == 1 || target == GetTarget("/proc/1/fd/1");
    }

    private static string GetTarget(string descriptor)
    {
        try
        {
            return new FileInfo(descriptor).LinkTarget ?? "";
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
