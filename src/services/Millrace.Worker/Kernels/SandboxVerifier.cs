using System.Globalization;

namespace Millrace.Worker.Kernels;

/// <summary>Verifies a kernel's sandbox through /proc, independently of what the kernel reports.</summary>
internal static class SandboxVerifier
{
    private static readonly (string Line, string Missing)[] Expected =
    [
        ("NoNewPrivs:\t1", "no_new_privs is off"), ("Seccomp:\t2", "seccomp is off"),
    ];

    /// <summary>
    /// Returns the sandbox features that are missing on any thread, according to /proc/PID/task/*/status.
    /// </summary>
    /// <param name="first">
    /// The status file of the main thread, used if /proc hides the other threads. This is sufficient because the
    /// seccomp filter is applied to all threads or to none.
    /// </param>
    public static IReadOnlyList<string> GetMissingFeatures(int processId, ProcFile first)
    {
        if (!Posix.CanSignal(processId))
            return ["the worker cannot kill its kernels (grant CAP_KILL, or run as a user other than root)"];
        try
        {
            var tasks = Directory.GetDirectories(
                string.Create(CultureInfo.InvariantCulture, $"/proc/{processId}/task"));
            return [.. tasks.SelectMany(task => GetMissingFeatures(File.ReadAllText(task + "/status"))).Distinct()];
        }
        catch (Exception hidden) when (hidden is DirectoryNotFoundException or UnauthorizedAccessException)
        {
            return GetMissingFeatures(first.Read());
        }
        catch (IOException exception)
        {
            return [$"/proc cannot be read ({exception.Message})"];
        }
    }

    /// <summary>Returns the sandbox features that are missing according to the content of a status file.</summary>
    public static IReadOnlyList<string> GetMissingFeatures(string status)
    {
        var lines = status.Split('\n');
        return [.. Expected.Where(expected => !lines.Contains(expected.Line)).Select(expected => expected.Missing)];
    }
}
