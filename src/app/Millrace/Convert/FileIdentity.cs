using System.Runtime.InteropServices;

namespace Millrace.Convert;

/// <summary>
/// Identifies a file or directory by device and inode. The identity is the same for all paths to the file, including
/// symbolic and hard links. Linux only.
/// </summary>
/// <param name="Number">The inode number.</param>
internal readonly partial record struct FileIdentity(uint DeviceMajor, uint DeviceMinor, ulong Number, FileKind Kind)
{
    private const int CurrentDirectory = -100; // AT_FDCWD
    private const uint TypeAndInodeMask = 0x101; // STATX_TYPE | STATX_INO

    /// <summary>
    /// Returns the identity of the file at a path, or null if the file does not exist or is inaccessible.
    /// </summary>
    public static FileIdentity? FromPath(string path) =>
        statx(CurrentDirectory, path, 0, TypeAndInodeMask, out var found) == 0
            ? new(found.DeviceMajor, found.DeviceMinor, found.Number, GetKind(found.Mode))
            : null;

    /// <summary>Returns whether two paths lead to the same existing file.</summary>
    public static bool AreSame(string path, string other) =>
        FromPath(path) is { } identity && identity == FromPath(other);

    private static FileKind GetKind(ushort mode) => (mode & 0xF000) switch // S_IFMT
    {
        0x8000 => FileKind.Regular,
        0x4000 => FileKind.Directory,
        _ => FileKind.Special,
    };

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int statx(int folder, string path, int flags, uint mask, out Status status);

    // The layout of the Linux statx structure, which is the same on all architectures.
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct Status
    {
        [FieldOffset(28)] public ushort Mode;
        [FieldOffset(32)] public ulong Number;
        [FieldOffset(136)] public uint DeviceMajor;
        [FieldOffset(140)] public uint DeviceMinor;
    }
}

/// <summary>The type of a file, after links are followed.</summary>
internal enum FileKind
{
    Regular,
    Directory,

    /// <summary>A device, a pipe or a socket.</summary>
    Special,
}
