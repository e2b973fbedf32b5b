using System.Runtime.InteropServices;

namespace Millrace.Convert;

/// <summary>
/// What file or folder a path leads to: equal for every spelling of the path, through links, and for hard links. Linux
/// only.
/// </summary>
/// <param name="DeviceMajor">Of the file system.</param>
/// <param name="DeviceMinor">Of the file system.</param>
/// <param name="Number">Its inode.</param>
internal readonly partial record struct FileIdentity(uint DeviceMajor, uint DeviceMinor, ulong Number)
{
    private const int CurrentFolder = -100; // AT_FDCWD
    private const uint WantsNumber = 0x100; // STATX_INO

    /// <summary>Of what is there; null when there is nothing, or it may not be looked at.</summary>
    public static FileIdentity? Of(string path) =>
        statx(CurrentFolder, path, 0, WantsNumber, out var found) == 0
            ? new(found.DeviceMajor, found.DeviceMinor, found.Number)
            : null;

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int statx(int folder, string path, int flags, uint mask, out Status status);

    // The kernel's layout, the same on every processor.
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct Status
    {
        [FieldOffset(32)] public ulong Number;
        [FieldOffset(136)] public uint DeviceMajor;
        [FieldOffset(140)] public uint DeviceMinor;
    }
}
