using Millrace.Core.Objects;

namespace Millrace.Core.Originals;

/// <summary>
/// Moves originals from a store that no server reads to the store that is in use. An original is deleted only after its
/// copy has been read back, so a transfer can be interrupted and repeated. Thread-safe.
/// </summary>
public sealed class OriginalTransfer(OriginalLibrary source, OriginalLibrary target)
{
    private static readonly WriteConditions IfAbsent = new() { IfNoneMatch = [WriteConditions.Any] };

    /// <summary>Moves one original. Returns the reason why it remains in the source, or null.</summary>
    /// <exception cref="ObjectStoreException">A store is unavailable or full.</exception>
    public async Task<string?> MoveAsync(string tenant, StoredOriginal original, CancellationToken cancellationToken)
    {
        byte[] content;
        try
        {
            content = await source.ReadAsync(tenant, original, cancellationToken);
        }
        catch (ObjectStoreException exception) when (exception.Fault == ObjectStoreFault.Broken)
        {
            return exception.Message;
        }
        var upload = OriginalUpload.From(original, original.Path, content);
        var copy = (await target.PutAsync(tenant, upload, IfAbsent, cancellationToken)).After!;
        if (copy.Sha256 != original.Sha256)
            return "The bucket has another file at this path. Rename or delete that one, and run the command again.";

        // A copy has its own version, unless another tool has copied the whole index.
        if (copy.Version == original.Version
            && await StoreIdentity.AreSameAsync(target.Store, source.Store, cancellationToken))
        {
            return "The source and the target are the same store, so there is nothing to move.";
        }
        if (await target.FindDamageAsync(tenant, copy, cancellationToken) is { } damage) return damage;
        await source.DeleteAsync(tenant, original.Path, new() { IfMatch = [original.ETag] }, cancellationToken);
        return null;
    }
}
