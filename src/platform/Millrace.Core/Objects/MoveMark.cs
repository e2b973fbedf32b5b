namespace Millrace.Core.Objects;

/// <summary>
/// An object that reserves a bucket for the single server that is being moved into it. The bucket gets its ID when it
/// is complete, and the first role that starts then removes the mark, which ends the move for good.
/// </summary>
public static class MoveMark
{
    public const string Unfinished =
        "A server is being moved into the object store, which is not complete. Run 'millrace move --final' first.";

    /// <summary>The object, which contains the ID of the server's store.</summary>
    public static ObjectKey Key { get; } = ObjectKey.Parse("server-move");

    /// <exception cref="ObjectStoreException">The store cannot be read.</exception>
    public static async Task<bool> ExistsAsync(IObjectStore store, CancellationToken cancellationToken) =>
        await store.HeadAsync(Key, cancellationToken) is not null;
}
