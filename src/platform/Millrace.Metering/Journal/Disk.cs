using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Millrace.Metering.Journal;

/// <summary>File system operations that the journal needs and .NET does not provide.</summary>
internal static partial class Disk
{
    private const int MsSync = 4;

    /// <summary>Flushes a file's data and length to disk (<c>fdatasync</c>).</summary>
    /// <exception cref="IOException">The flush failed.</exception>
    public static void Flush(SafeFileHandle file)
    {
        if (FlushBytes(file) != 0) throw CreateException("flush the file to disk");
    }

    /// <summary>Flushes a range of a memory-mapped file to disk (<c>msync</c>).</summary>
    /// <param name="start">The start address, which must be page-aligned.</param>
    /// <exception cref="IOException">The flush failed.</exception>
    public static unsafe void FlushMemory(byte* start, int length)
    {
        if (FlushMapped(start, (nuint)length, MsSync) != 0) throw CreateException("flush the file to disk");
    }

    /// <summary>
    /// Copies bytes into a memory-mapped file. A page fault can block indefinitely on a hung disk, so the copy runs in
    /// native code, where it does not block garbage collection.
    /// </summary>
    public static unsafe void Copy(ReadOnlySpan<byte> from, byte* to)
    {
        fixed (byte* bytes = from) CopyBytes(to, bytes, (nuint)from.Length);
    }

    /// <summary>Preallocates disk space and extends the file to the specified length (<c>fallocate</c>).</summary>
    /// <exception cref="IOException">The space could not be allocated.</exception>
    public static void Reserve(SafeFileHandle file, long bytes)
    {
        if (Allocate(file, 0, 0, bytes) != 0) throw CreateException("allocate disk space");
    }

    private static IOException CreateException(string act)
    {
        var reason = new Win32Exception(Marshal.GetLastPInvokeError());
        return new IOException($"Failed to {act}: {reason.Message}", reason);
    }

    [LibraryImport("libc", EntryPoint = "msync", SetLastError = true)]
    private static unsafe partial int FlushMapped(byte* start, nuint length, int flags);

    [LibraryImport("libc", EntryPoint = "memcpy")]
    private static unsafe partial nint CopyBytes(byte* to, byte* from, nuint length);

    [LibraryImport("libc", EntryPoint = "fallocate", SetLastError = true)]
    private static partial int Allocate(SafeFileHandle file, int mode, long offset, long length);

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int FlushBytes(SafeFileHandle file);
}
