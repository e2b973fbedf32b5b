using System.Runtime.InteropServices;

namespace Millrace.Convert;

/// <summary>
/// Identifies a file or directory by device and inode. The identity is the same for all paths to the file, including
/// symbolic and hard links. Linux only.
/// </summary>
/// <param name="Number">The inode number.</param>
internal readonly partial record struct FileIdentity(uint DeviceMajor, uint DeviceMinor, ulong Number)
{
    private const int CurrentDirectory = -100; // AT_FDCWD
    private const uint InodeMask = 0x100; // STATX_INO

    /// <summary>
    /// Returns the identity of the file at a path, or null if the file does not exist or is inaccessible.
    /// </summary>
    public static FileIdentity? FromPath(string path) =>
        statx(CurrentDirectory, path, 0, InodeMask, out var found) == 0
            ? new(found.DeviceMajor, found.DeviceMinor, found.Number)
            : null;

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int statx(int folder, string path, int flags, uint mask, out Status status);

    // The layout of the Linux statx structure, which is the same on all architectures.
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct Status
    {
        [FieldOffset(32)] public ulong Number;
        [FieldOffset(136)] public uint DeviceMajor;
        [FieldOffset(140)] public uint DeviceMinor;
    }
}
