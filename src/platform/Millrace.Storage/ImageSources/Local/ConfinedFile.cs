using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Millrace.Storage.ImageSources.Local;

/// <summary>
/// Opens a file and validates the open descriptor instead of the path, because a path can refer to a different file
/// between the check and the open. Linux only. An I/O error or a lack of descriptors throws
/// <see cref="IOException"/>.
/// </summary>
internal static partial class ConfinedFile
{
    // Constants from the system headers. They are the same on all supported architectures.
    private const int PathOnly = 0x200000;
    private const int CloseOnExec = 0x80000;
    private const int EmptyPath = 0x1000;
    private const int ReadAccess = 4;
    private const uint TypeField = 1;
    private const int StatBytes = 256;
    private const int ModeOffset = 28;
    private const int TypeMask = 0xF000;
    private const int RegularFile = 0x8000;

    // EPERM, ENOENT, EACCES, ENOTDIR, EINVAL, ENAMETOOLONG and ELOOP are caused by the path, not by the machine.
    private static readonly int[] PathErrors = [1, 2, 13, 20, 22, 36, 40];

    /// <summary>
    /// Opens a regular file for reading. Returns null if the file does not exist, is not a regular file, or resolves to
    /// a location outside the directory.
    /// </summary>
    /// <param name="folder">The canonical path of the directory, ending in a slash.</param>
    /// <param name="path">The absolute path of the file.</param>
    public static SafeFileHandle? OpenRead(string folder, string path)
    {
        // O_PATH does not open the file for I/O, so it neither blocks on a named pipe nor touches a device.
        using var found = Find(path);
        if (found.IsInvalid || !IsRegular(found)) return null;
        if (RealPath(found)?.StartsWith(folder, StringComparison.Ordinal) != true) return null;
        try
        {
            // Reopen through the validated descriptor to get the same file even if the path has changed. Other
            // processes may still write to the file.
            return File.OpenHandle(GetProcPath(found), share: FileShare.ReadWrite | FileShare.Delete);
        }
        catch (Exception exception) when (exception is UnauthorizedAccessException or FileNotFoundException)
        {
            return null;
        }
    }

    /// <summary>
    /// Checks read permission, which can change without affecting the file's modification time or length.
    /// </summary>
    public static bool CanRead(string path) => Access(path, ReadAccess) == 0;

    /// <summary>
    /// Returns the canonical path with all symbolic links resolved, or null if the path does not exist.
    /// </summary>
    public static string? RealPath(string path)
    {
        using var found = Find(path);
        return found.IsInvalid ? null : RealPath(found);
    }

    private static SafeFileHandle Find(string path)
    {
        var found = Open(path, PathOnly | CloseOnExec);
        var error = Marshal.GetLastPInvokeError();
        if (!found.IsInvalid || PathErrors.Contains(error)) return found;
        found.Dispose();
        throw new IOException($"Cannot open '{path}': {Marshal.GetPInvokeErrorMessage(error)}.");
    }

    private static string? RealPath(SafeFileHandle file) =>
        File.ResolveLinkTarget(GetProcPath(file), returnFinalTarget: false)?.FullName;

    private static string GetProcPath(SafeFileHandle file) => $"/proc/self/fd/{file.DangerousGetHandle()}";

    private static bool IsRegular(SafeFileHandle file)
    {
        Span<byte> stat = stackalloc byte[StatBytes];
        if (Stat(file, "", EmptyPath, TypeField, stat) != 0)
            throw new IOException($"Cannot read a file's type: {Marshal.GetLastPInvokeErrorMessage()}.");
        return (MemoryMarshal.Read<ushort>(stat[ModeOffset..]) & TypeMask) == RegularFile;
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "access", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Access(string path, int mode);

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Stat(SafeFileHandle file, string path, int flags, uint mask, Span<byte> stat);
}
