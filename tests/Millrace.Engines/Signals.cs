using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Millrace.Engines;

/// <summary>Sends POSIX signals to individual processes.</summary>
internal static partial class Signals
{
    public const int Interrupt = 2;
    public const int Kill = 9;
    public const int Terminate = 15;
    public const int Continue = 18;
    public const int Stop = 19;

    /// <summary>
    /// Sends a signal to a child process. The child has not been reaped, so its ID cannot have been reused.
    /// </summary>
    /// <exception cref="InvalidOperationException">The process has exited.</exception>
    public static void Send(Process process, int signal)
    {
        if (!process.HasExited && SendSignal(process.Id, signal) == 0) return;
        throw new InvalidOperationException(process.HasExited
            ? $"Process {process.Id} exited with status {process.ExitCode} at {process.ExitTime:O}."
            : $"Process {process.Id} did not accept signal {signal}.");
    }

    /// <summary>Sends a signal to a descendant process. Returns false if the process has exited.</summary>
    public static bool TrySend(int processId, int signal)
    {
        // Zero and negative IDs address groups of processes.
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(processId);
        return SendSignal(processId, signal) == 0;
    }

    /// <summary>Returns the IDs of a process's current children, or an empty list if /proc does not exist.</summary>
    public static IReadOnlyList<int> GetChildIds(Process process) => !Directory.Exists("/proc/self")
        ? []
        : [.. Directory.EnumerateDirectories("/proc")
            .Select(folder => int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out var id) ? id : 0)
            .Where(id => id > 0 && GetParentId(id) == process.Id)];

    /// <summary>
    /// Sends SIGKILL to a child of a process that was just killed. Does nothing if the child has exited.
    /// </summary>
    public static void KillOrphan(int processId) => SendSignal(processId, Kill);

    // Returns 0 if the process has exited. The name in parentheses can contain any character, so parsing starts after
    // the last parenthesis, where the state and the parent ID follow.
    private static int GetParentId(int id)
    {
        try
        {
            var stat = File.ReadAllText(FormattableString.Invariant($"/proc/{id}/stat"));
            return int.Parse(stat[(stat.LastIndexOf(')') + 2)..].Split(' ')[1], CultureInfo.InvariantCulture);
        }
        catch (IOException)
        {
            return 0;
        }
    }

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static partial int SendSignal(int processId, int signal);
}
