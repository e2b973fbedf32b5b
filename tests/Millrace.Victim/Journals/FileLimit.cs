using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Millrace.Victim.Journals;

/// <summary>Simulates a full disk by setting the process's file size limit (RLIMIT_FSIZE).</summary>
internal static partial class FileLimit
{
    private const int FileSize = 1;
    private const int SignalFileSize = 25;
    private const ulong Unlimited = ulong.MaxValue;

    /// <summary>Makes writes beyond the given file offset fail.</summary>
    public static void Set(ulong bytes)
    {
        // Ignore SIGXFSZ, so that a write fails instead of killing the process.
        SetSignal(SignalFileSize, 1);
        Set(new Limits(bytes, Unlimited));
    }

    /// <summary>Removes the limit.</summary>
    public static void Lift() => Set(new Limits(Unlimited, Unlimited));

    private static unsafe void Set(Limits limits)
    {
        if (SetLimit(FileSize, &limits) != 0) throw new Win32Exception();
    }

    [LibraryImport("libc", EntryPoint = "setrlimit", SetLastError = true)]
    private static unsafe partial int SetLimit(int resource, Limits* limits);

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint SetSignal(int signal, nint handler);

    private readonly record struct Limits(ulong Soft, ulong Hard);
}
