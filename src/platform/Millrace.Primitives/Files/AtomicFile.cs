using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Millrace.Primitives.Files;

/// <summary>
/// Writes small files atomically, so that they survive a process crash or power failure either complete or not at all.
/// The content is written to a temporary file, flushed and renamed. Each file must have a single writer.
/// </summary>
public static partial class AtomicFile
{
    /// <summary>The mode for files that contain secrets (0600).</summary>
    public const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>The mode for files that all users can read (0644).</summary>
    public const UnixFileMode Readable = OwnerOnly | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private const string DraftSuffix = ".new";

    /// <summary>Creates or replaces a file and flushes it to disk before returning.</summary>
    /// <param name="line">The content. A newline is appended.</param>
    /// <param name="mode">The file mode, before the process's umask is applied.</param>
    /// <exception cref="IOException">The file cannot be written. An existing file is left unchanged.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied. An existing file is left unchanged.</exception>
    public static void Write(string path, string line, UnixFileMode mode)
    {
        var draft = path + DraftSuffix;
        // A temporary file left by an interrupted write might have a different mode.
        File.Delete(draft);
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = mode;
        using (var file = new FileStream(draft, options))
        {
            file.Write(Encoding.UTF8.GetBytes(line + "\n"));
            file.Flush(flushToDisk: true);
        }
        File.Move(draft, path, overwrite: true);
        if (!OperatingSystem.IsWindows()) FlushDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
    }

    /// <summary>Returns the first line of a file, or null if the file is missing or the line is blank.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public static string? Read(string path) =>
        File.Exists(path) && File.ReadLines(path).FirstOrDefault("").Trim() is { Length: > 0 } line ? line : null;

    // The directory must also be flushed, or a power failure could lose the rename.
    public static void FlushDirectory(string folder)
    {
        using var handle = Open(folder, 0);
        if (!handle.IsInvalid && Flush(handle) == 0) return;
        var reason = new Win32Exception(Marshal.GetLastPInvokeError());
        throw new IOException($"The directory '{folder}' could not be flushed to disk: {reason.Message}", reason);
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int Flush(SafeFileHandle file);
}
