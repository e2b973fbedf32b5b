using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Millrace.Hosting.Secrets;

/// <summary>
/// Small files that are there whole or not at all, whenever a process or the machine dies: written under another name,
/// on the disk before they take theirs. For one writer a file.
/// </summary>
internal static partial class WholeFile
{
    /// <summary>Of files with secrets.</summary>
    public const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Of files that everybody may read.</summary>
    public const UnixFileMode Readable = OwnerOnly | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private const string DraftSuffix = ".new";

    /// <summary>Makes or replaces a file; on the disk when this returns.</summary>
    /// <param name="path">Its name.</param>
    /// <param name="line">What it says; a line end follows.</param>
    /// <param name="mode">Who may read it, less what the process's mask takes away.</param>
    /// <exception cref="IOException">It cannot be written; what stood there stands.</exception>
    /// <exception cref="UnauthorizedAccessException">The same.</exception>
    public static void Write(string path, string line, UnixFileMode mode)
    {
        var draft = path + DraftSuffix;
        // What a broken start left may have another mode.
        File.Delete(draft);
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = mode;
        using (var file = new FileStream(draft, options))
        {
            file.Write(Encoding.UTF8.GetBytes(line + "\n"));
            file.Flush(flushToDisk: true);
        }
        File.Move(draft, path, overwrite: true);
        if (!OperatingSystem.IsWindows()) FlushNames(Path.GetDirectoryName(Path.GetFullPath(path))!);
    }

    /// <summary>The first line of a file; null when there is no file, or it says nothing.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">The same.</exception>
    public static string? Read(string path) =>
        File.Exists(path) && File.ReadLines(path).FirstOrDefault("").Trim() is { Length: > 0 } line ? line : null;

    // A file that is on the disk, but not its name, is gone when the machine dies.
    private static void FlushNames(string folder)
    {
        using var handle = Open(folder, 0);
        if (!handle.IsInvalid && Flush(handle) == 0) return;
        var reason = new Win32Exception(Marshal.GetLastPInvokeError());
        throw new IOException($"The disk does not flush the folder '{folder}': {reason.Message}", reason);
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int Flush(SafeFileHandle file);
}
