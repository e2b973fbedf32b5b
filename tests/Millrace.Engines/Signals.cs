using System.Runtime.InteropServices;

namespace Millrace.Engines;

/// <summary>Sends POSIX signals to individual processes.</summary>
public static partial class Signals
{
    public const int HangUp = 1;
    public const int Interrupt = 2;
    public const int Abort = 6;
    public const int Kill = 9;
    public const int Terminate = 15;
    public const int Continue = 18;
    public const int Stop = 19;

    /// <summary>Sends a signal to a descendant process. Returns false if the process has exited.</summary>
    public static bool TrySend(int processId, int signal)
    {
        // Zero and negative IDs address groups of processes.
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(processId);
        return SendSignal(processId, signal) == 0;
    }

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static partial int SendSignal(int processId, int signal);
}
