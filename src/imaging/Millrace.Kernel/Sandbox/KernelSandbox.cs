using System.Globalization;
using Millrace.Imaging.KernelProtocol;

namespace Millrace.Kernel.Sandbox;

/// <summary>
/// Shuts a kernel in: limits before warm-up, privileges and system calls after it, all before the first image.
/// </summary>
internal static class KernelSandbox
{
    private const uint Nobody = 65_534;
    private const string LossFile = "/proc/self/oom_score_adj";

    /// <summary>Of a thousand parts of the memory: as browsers do it for their pages.</summary>
    private const int LossParts = 300;

    /// <summary>Resource limits and no_new_privs.</summary>
    /// <returns>What is missing.</returns>
    public static List<string> Limit(KernelSettings settings)
    {
        List<string> missing = [.. ResourceLimits.Set(settings.DataBytesMax)];
        if (Posix.prctl(Posix.PrSetNoNewPrivs, 1, 0, 0, 0) != 0) missing.Add("no_new_privs cannot be set");
        GoFirst();
        return missing;
    }

    // Where memory runs out the system is to end a kernel, which is replaced, and not the server.
    private static void GoFirst()
    {
        try
        {
            var own = int.Parse(File.ReadAllText(LossFile), CultureInfo.InvariantCulture);
            File.WriteAllText(LossFile, Math.Min(own + LossParts, 1000).ToString(CultureInfo.InvariantCulture));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // No part of the sandbox: the system then chooses by size alone.
        }
    }

    /// <summary>
    /// Gives up root where it is held, then closes the system calls on every thread. Not to be undone.
    /// </summary>
    /// <returns>What is missing.</returns>
    public static IEnumerable<string> Close()
    {
        if (Posix.geteuid() == 0 && HasPrivileges() && !DropRoot())
            yield return "root cannot be given up: run as another user, or add the capabilities SETUID and SETGID";
        if (Posix.prctl(Posix.PrSetDumpable, 0, 0, 0, 0) != 0) yield return "the process stays dumpable";
        if (Seccomp.Load() is { } reason) yield return reason;
    }

    // Root that has no capabilities, as in a container without any, is a user like others.
    private static bool HasPrivileges() => !File.ReadLines("/proc/self/status").Contains("CapPrm:\t0000000000000000");

    private static bool DropRoot() =>
        Posix.setgroups(0, 0) == 0
        && Posix.setresgid(Nobody, Nobody, Nobody) == 0
        && Posix.setresuid(Nobody, Nobody, Nobody) == 0;
}
