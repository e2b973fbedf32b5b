using System.Security.Cryptography;
using Millrace.Core.Objects;
using Millrace.Primitives;

namespace Millrace.Originals;

/// <summary>Reads the file of an original, and fails instead of returning the last bytes of a corrupt file.</summary>
internal sealed class VerifyingStream(Stream content, string tenant, StoredOriginal original) : SequentialReadStream
{
    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private long _position;

    public override long Length => original.Bytes;

    public override long Position => _position;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (buffer.IsEmpty) return 0;
        var count = await content.ReadAsync(buffer, cancellationToken);
        _hash.AppendData(buffer.Span[..count]);
        _position += count;
        if (count > 0 && _position < Length) return count;
        return Convert.ToHexStringLower(_hash.GetCurrentHash()) == original.Sha256
            ? count
            : throw ObjectStoreException.ForDamage(
                OriginalLibraries.GetContentKey(tenant, original),
                $"The original '{original.Path}' of tenant {tenant} does not match its hash. Upload it again, or "
                + "restore it from a backup.");
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            content.Dispose();
            _hash.Dispose();
        }
        base.Dispose(disposing);
    }
}
