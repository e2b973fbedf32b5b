using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Millrace.Storage.Originals;

/// <summary>
/// Opens a file by its name and judges what was opened, not the name: between a look and an opening a name may come to
/// mean another file. Linux only.
/// </summary>
internal static partial class OpenFile
{
    // From the system's headers; the same for every processor.
    private const int PathOnly = 0x200000;
    private const int CloseOnExec = 0x80000;
    private const int EmptyPath = 0x1000;
    private const int ReadAccess = 4;
    private const uint TypeWanted = 1;
    private const int StatBytes = 256;
    private const int ModeOffset = 28;
    private const int TypeMask = 0xF000;
    private const int RegularFile = 0x8000;

    /// <summary>
    /// Opens a regular file for reading; null when there is none, when it is something else, or when it stands outside
    /// the folder, by whatever way it was reached.
    /// </summary>
    /// <param name="folder">Where the folder really is, without links; ends with a slash.</param>
    /// <param name="path">Absolute.</param>
    public static SafeFileHandle? Read(string folder, string path)
    {
        // This opens nothing yet: a pipe does not wait for its writer, and no device is touched.
        using var found = Open(path, PathOnly | CloseOnExec);
        if (found.IsInvalid || !IsRegular(found)) return null;
        if (RealPath(found)?.StartsWith(folder, StringComparison.Ordinal) != true) return null;
        try
        {
            // By way of what was judged, so it is that very file whatever its name means by now. Others may write it.
            return File.OpenHandle(NameOf(found), share: FileShare.ReadWrite | FileShare.Delete);
        }
        catch (Exception exception) when (exception is UnauthorizedAccessException or FileNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Whether this process may read a file, which is no part of its time and length.</summary>
    public static bool MayRead(string path) => Access(path, ReadAccess) == 0;

    /// <summary>Where a file or folder really is, without links; null when it is not there.</summary>
    public static string? RealPath(string path)
    {
        using var found = Open(path, PathOnly | CloseOnExec);
        return found.IsInvalid ? null : RealPath(found);
    }

    private static string? RealPath(SafeFileHandle file) =>
        File.ResolveLinkTarget(NameOf(file), returnFinalTarget: false)?.FullName;

    private static string NameOf(SafeFileHandle file) => $"/proc/self/fd/{file.DangerousGetHandle()}";

    private static bool IsRegular(SafeFileHandle file)
    {
        Span<byte> stat = stackalloc byte[StatBytes];
        return Stat(file, "", EmptyPath, TypeWanted, stat) == 0
            && (MemoryMarshal.Read<ushort>(stat[ModeOffset..]) & TypeMask) == RegularFile;
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "access", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Access(string path, int mode);

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Stat(SafeFileHandle file, string path, int flags, uint mask, Span<byte> stat);
}
