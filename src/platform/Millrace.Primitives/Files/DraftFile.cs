namespace Millrace.Primitives.Files;

/// <summary>What a published file holds after a power failure. A crash of the process never damages it.</summary>
public enum Durability
{
    /// <summary>Nothing is flushed, so the file may be incomplete.</summary>
    None,

    /// <summary>The content is flushed before the rename, so the file is either the old or the new one.</summary>
    OldOrNew,

    /// <summary>The directory is flushed too, so the file is the new one.</summary>
    Full,
}

/// <summary>
/// A temporary file that is renamed when it is complete, so that no reader sees a part of it. Disposing a draft that
/// was not published deletes it. Failures throw <see cref="IOException"/> or <see cref="UnauthorizedAccessException"/>.
/// </summary>
public sealed class DraftFile : IDisposable
{
    private readonly string _path;
    private bool _isPublished;

    /// <param name="path">The temporary name, on the file system of the final one. It must have one writer.</param>
    /// <param name="mode">The file mode before the process's umask is applied, or null for the default.</param>
    public DraftFile(string path, UnixFileMode? mode = null)
    {
        _path = path;

        // A file that a killed process left may have another mode. Writing to a link would change the link's target.
        File.Delete(path);
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, BufferSize = 0 };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = mode;
        Stream = new FileStream(path, options);
    }

    /// <summary>The content. Writes are not buffered.</summary>
    public FileStream Stream { get; }

    /// <summary>Closes the draft and renames it, which replaces any existing file.</summary>
    public void Publish(string path, Durability durability)
    {
        Close(durability);
        File.Move(_path, path, overwrite: true);
        _isPublished = true;
        if (durability == Durability.Full) DiskFlush.FlushDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
    }

    /// <summary>Closes the draft, for a caller that gives it its final name in another way.</summary>
    public void Close(Durability durability)
    {
        if (durability != Durability.None) DiskFlush.FlushFile(Stream.SafeFileHandle);
        Stream.Dispose();
    }

    public void Dispose()
    {
        Stream.Dispose();
        if (!_isPublished) File.Delete(_path);
    }
}
