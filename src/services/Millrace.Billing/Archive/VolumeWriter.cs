using System.Formats.Tar;
using System.Security.Cryptography;
using Millrace.Core.Objects;

namespace Millrace.Billing.Archive;

/// <summary>
/// Writes a volume to the local disk in a single pass, as a standard GNU tar file. The output is deterministic: packing
/// the same objects again produces identical bytes.
/// </summary>
internal sealed class VolumeWriter : IAsyncDisposable
{
    private const int BlockBytes = 512;
    private const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
    private readonly FileStream _file;
    private readonly TarWriter _tar;
    private readonly DateTimeOffset _day;
    private readonly List<ArchiveFile> _files = [];

    /// <summary>Creates the tar file, overwriting any existing file.</summary>
    public VolumeWriter(string path, DateTimeOffset day)
    {
        _day = day;
        _file = new FileStream(path, FileMode.Create, FileAccess.ReadWrite);
        _tar = new TarWriter(_file, TarEntryFormat.Gnu, leaveOpen: true);
    }

    /// <summary>The files added so far.</summary>
    public IReadOnlyList<ArchiveFile> Files => _files;

    /// <summary>Number of bytes written so far.</summary>
    public long Bytes => _file.Position;

    /// <summary>Adds an object to the volume.</summary>
    /// <exception cref="IOException">Writing to the disk failed.</exception>
    public async Task AddAsync(ObjectKey key, byte[] bytes, CancellationToken cancellationToken)
    {
        using var content = new MemoryStream(bytes, writable: false);
        await _tar.WriteEntryAsync(
            new GnuTarEntry(TarEntryType.RegularFile, key.ToString())
            {
                ModificationTime = _day,
                AccessTime = _day,
                ChangeTime = _day,
                Mode = Mode,
                DataStream = content,
            },
            cancellationToken);
        var padded = (bytes.LongLength + BlockBytes - 1) / BlockBytes * BlockBytes;
        _files.Add(new(key.ToString(), _file.Position - padded, bytes.Length, SmallObjects.Hash(bytes)));
    }

    /// <summary>Completes the tar file and returns its length and SHA-256 hash.</summary>
    public async Task<(long Bytes, string Hash)> CompleteAsync(CancellationToken cancellationToken)
    {
        await _tar.DisposeAsync();
        await _file.FlushAsync(cancellationToken);
        _file.Position = 0;
        var hash = Convert.ToHexStringLower(await SHA256.HashDataAsync(_file, cancellationToken));
        return (_file.Length, hash);
    }

    public async ValueTask DisposeAsync()
    {
        await _tar.DisposeAsync();
        await _file.DisposeAsync();
    }
}
