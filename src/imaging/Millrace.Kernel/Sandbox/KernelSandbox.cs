using System.Globalization;
using Millrace.Imaging.KernelProtocol;

namespace Millrace.Kernel.Sandbox;

/// <summary>
/// Sandboxes the kernel before it receives its first image. Resource limits are set before warm-up; privileges and
/// system calls are restricted after it.
/// </summary>
internal static class KernelSandbox
{
    private const uint Nobody = 65_534;
    private const string OomScorePath = "/proc/self/oom_score_adj";

    /// <summary>
    /// The OOM score increase, in thousandths of total memory. Browsers use the same value for their renderer
    /// processes.
    /// </summary>
    private const int OomScoreIncrease = 300;

    /// <summary>Sets the resource limits and no_new_privs.</summary>
    /// <returns>A description of each mechanism that could not be enabled.</returns>
    public static List<string> ApplyLimits(KernelSettings settings)
    {
        List<string> missing = [.. ResourceLimits.Set(settings.DataBytesMax)];
        if (Posix.prctl(Posix.PrSetNoNewPrivs, 1, 0, 0, 0) != 0) missing.Add("no_new_privs cannot be set");
        RaiseOomScore();
        return missing;
    }

    // Makes the Linux OOM killer terminate this process, which is replaced automatically, before the server process.
    private static void RaiseOomScore()
    {
        try
        {
            var own = int.Parse(File.ReadAllText(OomScorePath), CultureInfo.InvariantCulture);
            File.WriteAllText(
                OomScorePath, Math.Min(own + OomScoreIncrease, 1000).ToString(CultureInfo.InvariantCulture));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // Ignore the failure, because the sandbox does not depend on the OOM score. The OOM killer then selects
            // processes by memory use alone.
        }
    }

    /// <summary>
    /// Drops root privileges and then installs the seccomp filter on all threads. This cannot be undone.
    /// </summary>
    /// <returns>A description of each mechanism that could not be enabled.</returns>
    public static IEnumerable<string> Enable()
    {
        if (Posix.geteuid() == 0 && HasPrivileges() && !DropRoot())
        {
            yield return "root privileges cannot be dropped: run as another user, or add the SETUID and SETGID "
                + "capabilities";
        }
        if (Posix.prctl(Posix.PrSetDumpable, 0, 0, 0, 0) != 0)
            yield return "core dumps cannot be disabled: prctl(PR_SET_DUMPABLE) failed";
        if (Seccomp.Load() is { } reason) yield return reason;
    }

    // Root without any capabilities, as in a restricted container, is equivalent to an unprivileged user.
    private static bool HasPrivileges() => !File.ReadLines("/proc/self/status").Contains("CapPrm:\t0000000000000000");

    private static bool DropRoot() =>
        Posix.setgroups(0, 0) == 0
        && Posix.setresgid(Nobody, Nobody, Nobody) == 0
        && Posix.setresuid(Nobody, Nobody, Nobody) == 0;
}
