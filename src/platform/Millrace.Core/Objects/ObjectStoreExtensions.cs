using System.Runtime.InteropServices;

namespace Millrace.Core.Objects;

/// <summary>Extension methods for storing in-memory data in an object store.</summary>
public static class ObjectStoreExtensions
{
    /// <summary>Stores an object from a memory buffer and returns when the object is durable.</summary>
    /// <param name="bytes">The data, which must remain valid and unchanged until the task completes.</param>
    /// <param name="cancellationToken">Cancels the operation. The object may still be stored.</param>
    /// <exception cref="ObjectStoreException">The write failed.</exception>
    public static async Task<PutOutcome> PutAsync(
        this IObjectStore store, ObjectKey key, ReadOnlyMemory<byte> bytes, PutMode mode,
        CancellationToken cancellationToken)
    {
        using var content = Open(bytes);
        return await store.PutAsync(key, content, bytes.Length, mode, cancellationToken);
    }

    private static MemoryStream Open(ReadOnlyMemory<byte> bytes) => MemoryMarshal.TryGetArray(bytes, out var array)
        ? new MemoryStream(array.Array!, array.Offset, array.Count, writable: false)
        : new MemoryStream(bytes.ToArray(), writable: false);
}
