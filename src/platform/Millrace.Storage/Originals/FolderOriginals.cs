using System.Globalization;
using Microsoft.Win32.SafeHandles;
using Millrace.Core.Objects;

namespace Millrace.Storage.Originals;

/// <summary>
/// Reads source images from a local directory, addressed as <c>local:///photo.jpg</c>. Symbolic links are followed only
/// within the directory. Files outside it are treated as not found.
/// </summary>
public sealed class FolderOriginals : IOriginalStore
{
    private readonly string _folder;

    /// <summary>Creates a store for a directory.</summary>
    /// <param name="folder">An existing directory, or a symbolic link to one.</param>
    /// <exception cref="DirectoryNotFoundException">The directory does not exist.</exception>
    public FolderOriginals(string folder)
    {
        var real = Directory.Exists(folder) ? OpenFile.RealPath(Path.GetFullPath(folder)) : null;
        if (real is null)
        {
            throw new DirectoryNotFoundException(
                $"The source image directory '{folder}' does not exist. Create it or specify a different directory.");
        }
        _folder = real.EndsWith('/') ? real : real + "/";
    }

    public string Scheme => "local://";

    public Task<Original?> OpenAsync(string path, string within, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (path.Length == 0 || path.Contains('\0') || FolderOf(within) is not { } folder)
            return Task.FromResult<Original?>(null);
        var file = OpenFile.Read(folder, _folder + path.TrimStart('/'));
        return Task.FromResult(file is null ? null : Opened(file));
    }

    /// <inheritdoc/>
    /// <remarks>
    /// For a symbolic link, this compares the metadata of the link itself, so the version never matches.
    /// </remarks>
    public bool IsUnchanged(string path, string version)
    {
        var file = new FileInfo(_folder + path.TrimStart('/'));
        return file.Exists && VersionOf(file.LastWriteTimeUtc, file.Length) == version
            && OpenFile.MayRead(file.FullName);
    }

    // The subdirectory may be a symbolic link, as long as its target is inside the root directory.
    private string? FolderOf(string within)
    {
        if (within.Length == 0) return _folder;
        var real = OpenFile.RealPath(_folder + within.TrimStart('/'));
        return real?.StartsWith(_folder, StringComparison.Ordinal) == true ? real + "/" : null;
    }

    private static Original Opened(SafeFileHandle file)
    {
        var modified = new DateTimeOffset(File.GetLastWriteTimeUtc(file));
        var length = RandomAccess.GetLength(file);
        var version = VersionOf(modified.UtcDateTime, length);
        return new Original(new FileStream(file, FileAccess.Read, bufferSize: 0), length, version, modified);
    }

    private static string VersionOf(DateTime modified, long length) =>
        string.Create(CultureInfo.InvariantCulture, $"{modified.Ticks:x}-{length:x}");
}
