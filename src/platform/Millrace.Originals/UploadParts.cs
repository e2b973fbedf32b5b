using Millrace.Core.Objects;
using Millrace.Core.Originals;

namespace Millrace.Originals;

/// <summary>
/// The bytes that a resumable upload has received. A part is a create-only object that is named after its offset, so
/// concurrent requests on any edges extend one sequence. Methods throw <see cref="ObjectStoreException"/> if the store
/// fails.
/// </summary>
public sealed class UploadParts(IObjectStore store, string tenant, UploadId id)
{
    /// <summary>The prefix of <c>original-parts/{tenant}/{upload ID}/{offset}</c>.</summary>
    public const string Prefix = "original-parts/";

    private readonly string _prefix = $"{Prefix}{tenant}/{id}/";

    /// <summary>Returns the size of the sequence of parts that starts at offset 0.</summary>
    public async Task<UploadProgress> MeasureAsync(CancellationToken cancellationToken)
    {
        var progress = new UploadProgress(0, 0);
        await foreach (var head in store.ListAsync(_prefix, null, cancellationToken))
        {
            if (head.Key == GetKey(progress.Offset)) progress = progress.Add(head.Length);
        }

        // A listing can lack recent objects.
        while (await store.HeadAsync(GetKey(progress.Offset), cancellationToken) is { } head)
            progress = progress.Add(head.Length);
        return progress;
    }

    /// <summary>Returns the part that starts at an offset, or null if there is none.</summary>
    public async Task<byte[]?> ReadAsync(long offset, CancellationToken cancellationToken)
    {
        await using var part = await store.GetAsync(GetKey(offset), null, cancellationToken);
        if (part is null) return null;
        var bytes = new byte[part.Head.Length];
        await part.Content.ReadExactlyAsync(bytes, cancellationToken);
        return bytes;
    }

    /// <summary>Stores bytes at the end of a part. Returns false if another request has stored other bytes.</summary>
    internal async Task<bool> WriteAsync(long offset, ReadOnlyMemory<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            var outcome = await store.PutAsync(GetKey(offset), bytes, PutMode.Create, CancellationToken.None);
            if (outcome == PutOutcome.Stored) return true;

            // A broken request can store its last bytes after the client has resumed before them.
            var stored = await ReadAsync(offset, CancellationToken.None);
            if (stored is null || !bytes.Span.StartsWith(stored)) return false;
            offset += stored.Length;
            bytes = bytes[stored.Length..];
        }
        return true;
    }

    internal async Task DeleteAsync(CancellationToken cancellationToken)
    {
        await Parallel.ForEachAsync(
            store.ListAsync(_prefix, null, cancellationToken), cancellationToken,
            async (head, canceled) => await store.DeleteAsync(head.Key, canceled));
    }

    private ObjectKey GetKey(long offset) => ObjectKey.Parse(_prefix + OriginalKeys.FormatNumber(offset));
}

/// <summary>How much of a resumable upload has been stored.</summary>
/// <param name="Offset">The number of bytes.</param>
public readonly record struct UploadProgress(long Offset, int PartCount)
{
    public UploadProgress Add(long partBytes) => new(Offset + partBytes, PartCount + 1);
}
