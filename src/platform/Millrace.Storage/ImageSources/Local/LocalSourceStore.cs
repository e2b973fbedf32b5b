using System.Globalization;
using Microsoft.Win32.SafeHandles;
using Millrace.Core.Objects;

namespace Millrace.Storage.ImageSources.Local;

/// <summary>
/// Reads source images from a local directory, addressed as <c>local:///photo.jpg</c>. Symbolic links are followed only
/// within the directory. Files outside it are treated as not found.
/// </summary>
public sealed class LocalSourceStore : ISourceStore
{
    private readonly string _directory;

    /// <summary>Creates a store for a directory.</summary>
    /// <param name="folder">An existing directory, or a symbolic link to one.</param>
    /// <exception cref="DirectoryNotFoundException">The directory does not exist.</exception>
    public LocalSourceStore(string folder)
    {
        _directory = Path.GetFullPath(folder).TrimEnd('/') + "/";
        ResolveRoot();
    }

    public bool IsLocal => true;

    public string Scheme => "local://";

    public Task<SourceFile?> OpenAsync(
        string path, string within, string? knownVersion, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var root = ResolveRoot();
        if (path.Length == 0 || path.Contains('\0') || ResolveDirectory(root, within) is not { } folder)
            return Task.FromResult<SourceFile?>(null);
        var file = ConfinedFile.OpenRead(folder, GetFullPath(root, path));
        return Task.FromResult(file is null ? null : CreateSourceFile(file, knownVersion));
    }

    /// <inheritdoc/>
    /// <remarks>
    /// For a symbolic link, this compares the metadata of the link itself, so the version never matches.
    /// </remarks>
    public bool IsUnchanged(string path, string version)
    {
        var file = new FileInfo(GetFullPath(_directory, path));
        return file.Exists && FormatVersion(file.LastWriteTimeUtc, file.Length) == version
            && ConfinedFile.CanRead(file.FullName);
    }

    // Applications append a query such as ?v=2 to bypass caches. It is ignored unless it is part of the file's name.
    private static string GetFullPath(string root, string path)
    {
        var query = path.IndexOf('?');
        var full = root + path.TrimStart('/');
        return query < 0 || File.Exists(full) ? full : root + path[..query].TrimStart('/');
    }

    // The subdirectory may be a symbolic link, as long as its target is inside the root directory.
    private static string? ResolveDirectory(string root, string within)
    {
        if (within.Length == 0) return root;
        var real = ConfinedFile.RealPath(root + within.TrimStart('/'));
        return real?.StartsWith(root, StringComparison.Ordinal) == true ? real + "/" : null;
    }

    // A deployment can repoint a symbolic link at any time, so the directory is resolved for each request.
    private string ResolveRoot() => ConfinedFile.RealPath(_directory) is { } real
        ? real.TrimEnd('/') + "/"
        : throw new DirectoryNotFoundException(
            $"The source image directory '{_directory[..^1]}' does not exist or is not accessible. Create it or "
            + "specify a different directory.");

    private static SourceFile CreateSourceFile(SafeFileHandle file, string? knownVersion)
    {
        var modified = new DateTimeOffset(File.GetLastWriteTimeUtc(file));
        var length = RandomAccess.GetLength(file);
        var version = FormatVersion(modified.UtcDateTime, length);
        if (version != knownVersion) return new SourceFile(new InlineFileStream(file), length, version, modified);
        file.Dispose();
        return SourceFile.NotModified(version);
    }

    private static string FormatVersion(DateTime modified, long length) =>
        string.Create(CultureInfo.InvariantCulture, $"{modified.Ticks:x}-{length:x}");
}
