using System.Globalization;
using Microsoft.Win32.SafeHandles;
using Millrace.Core.Objects;

namespace Millrace.Storage.Originals;

/// <summary>
/// Pictures below one folder, as <c>local:///photo.jpg</c> names them. Links may lead about within the folder; what
/// stands outside it is not there.
/// </summary>
public sealed class FolderOriginals : IOriginalStore
{
    private readonly string _folder;

    /// <summary>Reads below a folder.</summary>
    /// <param name="folder">Must exist; may itself be a link.</param>
    /// <exception cref="DirectoryNotFoundException">It does not exist; the message says what to do.</exception>
    public FolderOriginals(string folder)
    {
        var real = Directory.Exists(folder) ? OpenFile.RealPath(Path.GetFullPath(folder)) : null;
        if (real is null)
        {
            throw new DirectoryNotFoundException(
                $"There is no folder '{folder}' to take pictures from: make it, or name another.");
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
    /// <remarks>Of a link this sees the link itself, which no version is of.</remarks>
    public bool IsUnchanged(string path, string version)
    {
        var file = new FileInfo(_folder + path.TrimStart('/'));
        return file.Exists && VersionOf(file.LastWriteTimeUtc, file.Length) == version
            && OpenFile.MayRead(file.FullName);
    }

    // Itself it may be a link, to a folder within this one.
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
