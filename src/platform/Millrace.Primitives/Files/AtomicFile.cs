using System.Text;

namespace Millrace.Primitives.Files;

/// <summary>
/// Replaces small files atomically, through a <see cref="DraftFile"/>. Each file must have a single writer.
/// </summary>
public static class AtomicFile
{
    /// <summary>The mode for files that contain secrets (0600).</summary>
    public const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>The mode for files that all users can read (0644).</summary>
    public const UnixFileMode Readable = OwnerOnly | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    public const string DraftSuffix = ".new";

    /// <summary>Creates or replaces a file and flushes it to disk before returning.</summary>
    /// <param name="line">The content. A newline is appended.</param>
    /// <param name="mode">The file mode, before the process's umask is applied.</param>
    /// <exception cref="IOException">The file cannot be written. An existing file is left unchanged.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied. An existing file is left unchanged.</exception>
    public static void Write(string path, string line, UnixFileMode mode) =>
        Write(path, Encoding.UTF8.GetBytes(line + "\n"), Durability.Full, mode);

    /// <summary>Creates or replaces a file.</summary>
    /// <param name="mode">The file mode before the process's umask is applied, or null for the default.</param>
    /// <exception cref="IOException">The file cannot be written. It is never left partially written.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied. An existing file is left unchanged.</exception>
    public static void Write(string path, ReadOnlySpan<byte> bytes, Durability durability, UnixFileMode? mode = null)
    {
        using var draft = new DraftFile(path + DraftSuffix, mode);
        draft.Stream.Write(bytes);
        draft.Publish(path, durability);
    }

    /// <summary>Returns the first line of a file, or null if the file is missing or the line is blank.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public static string? Read(string path) =>
        File.Exists(path) && File.ReadLines(path).FirstOrDefault("").Trim() is { Length: > 0 } line ? line : null;
}
