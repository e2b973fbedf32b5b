using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Millrace.Primitives.Files;

/// <summary>Flushes files and directories to disk, so that they survive a power failure.</summary>
public static partial class DiskFlush
{
    // Linux reports these errors if the file system cannot flush at all.
    private const int InvalidArgument = 22;
    private const int NotSupported = 95;

    /// <exception cref="IOException">The flush failed.</exception>
    public static void FlushFile(SafeFileHandle file)
    {
        if (!OperatingSystem.IsLinux()) RandomAccess.FlushToDisk(file);
        else if (!TrySync(file)) throw CreateException("The file");
    }

    /// <summary>Flushes a directory's entries. Otherwise, a power failure can undo a creation or a rename.</summary>
    /// <exception cref="IOException">The flush failed.</exception>
    public static void FlushDirectory(string path)
    {
        if (OperatingSystem.IsWindows()) return;
        using var directory = Open(path, 0);
        if (directory.IsInvalid || !TrySync(directory)) throw CreateException($"The directory '{path}'");
    }

    /// <summary>Calls <c>fsync</c>. Returns 0, or -1 with the cause in the last P/Invoke error.</summary>
    public static int Sync(SafeFileHandle file) => Fsync(file);

    private static bool TrySync(SafeFileHandle file) =>
        Sync(file) == 0 || Marshal.GetLastPInvokeError() is InvalidArgument or NotSupported;

    private static IOException CreateException(string subject)
    {
        var reason = new Win32Exception(Marshal.GetLastPInvokeError());
        return new IOException($"{subject} could not be flushed to disk: {reason.Message}", reason);
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int Fsync(SafeFileHandle file);
}
