using System.Security.Cryptography;
using System.Text;

namespace Millrace.Core.Objects;

/// <summary>
/// Identifies an object store independently of its URL. The ID is stored in an object that the first process creates,
/// so two processes that read the same ID use the same store. Thread-safe.
/// </summary>
public sealed class StoreIdentity
{
    /// <summary>The ID reported by a process that has no object store.</summary>
    public const string None = "none";

    /// <summary>The ID reported until the store has been read.</summary>
    public const string Unread = "unread";

    public static readonly ObjectKey Key = ObjectKey.Parse("store-identity");

    /// <summary>
    /// The ID by which a single server recognizes its bucket. Unlike <see cref="Key"/>, no running process writes it
    /// again, so its absence shows that the bucket was emptied.
    /// </summary>
    public static readonly ObjectKey BucketKey = ObjectKey.Parse("original-store-identity");

    // The credentials of a bucket of originals may be limited to keys that start with "original".
    private const string ProbePrefix = "original-probes/";
    private const int ProbeDigits = 32;
    private const int LengthMax = 64;
    private volatile string _text;
    private volatile string? _latest;

    private StoreIdentity(string text) => _text = text;

    /// <summary>The ID that was read first.</summary>
    public string Text => _text;

    /// <summary>The ID that was read last. It differs if another process has replaced a deleted ID object.</summary>
    public string Latest => _latest ?? _text;

    /// <summary>
    /// Creates the identity for a process that has a store. Call <see cref="ReadAsync"/> to load the ID.
    /// </summary>
    public static StoreIdentity CreateUnread() => new(Unread);

    /// <summary>Creates the identity for a process that has no store.</summary>
    public static StoreIdentity CreateNone() => new(None);

    /// <summary>
    /// Reads the store's ID, and writes the ID object if it is missing. Once loaded, <see cref="Text"/> does not
    /// change. Call this periodically: a bucket lifecycle rule may delete the ID object, and processes that start
    /// afterwards would otherwise conclude that they use a different store.
    /// </summary>
    /// <param name="fresh">The ID to assign if the store has none and no ID has been loaded before.</param>
    /// <exception cref="ObjectStoreException">The store cannot be read or written.</exception>
    public async Task ReadAsync(IObjectStore store, Guid fresh, CancellationToken cancellationToken)
    {
        var text = Latest == Unread ? fresh.ToString("N") : Latest;
        var found = await FindOrCreateAsync(store, Key, text, cancellationToken) ?? Unread;
        if (_text == Unread) _text = found;
        if (found != Unread) _latest = found;
    }

    /// <summary>
    /// Returns whether two clients reach the same objects, by writing a temporary object through one and looking for it
    /// through the other. An ID cannot prove this, because a copy of a store has the same ID.
    /// </summary>
    /// <exception cref="ObjectStoreException">A store failed.</exception>
    public static async Task<bool> AreSameAsync(
        IObjectStore written, IObjectStore read, CancellationToken cancellationToken)
    {
        var key = ObjectKey.Parse(ProbePrefix + RandomNumberGenerator.GetHexString(ProbeDigits, lowercase: true));
        await written.PutAsync(key, Stream.Null, 0, PutMode.Create, cancellationToken);
        try
        {
            return await read.HeadAsync(key, cancellationToken) is not null;
        }
        finally
        {
            await written.DeleteAsync(key, CancellationToken.None);
        }
    }

    /// <summary>Returns a store's ID, or null if the store has none.</summary>
    /// <exception cref="ObjectStoreException">The store cannot be read.</exception>
    public static Task<string?> FindAsync(IObjectStore store, CancellationToken cancellationToken) =>
        FindAsync(store, Key, cancellationToken);

    /// <summary>Returns the ID under a key, after storing the given one if there is none.</summary>
    /// <exception cref="ObjectStoreException">The store cannot be read or written.</exception>
    public static async Task<string?> FindOrCreateAsync(
        IObjectStore store, ObjectKey key, string fresh, CancellationToken cancellationToken)
    {
        if (await FindAsync(store, key, cancellationToken) is { } found) return found;
        await store.PutAsync(key, Encoding.ASCII.GetBytes(fresh), PutMode.Create, cancellationToken);

        // Another process may have created the object first.
        return await FindAsync(store, key, cancellationToken);
    }

    /// <inheritdoc cref="FindAsync(IObjectStore, CancellationToken)"/>
    public static async Task<string?> FindAsync(IObjectStore store, ObjectKey key, CancellationToken cancellationToken)
    {
        await using var stored = await store.GetAsync(key, new ByteRange(0, LengthMax), cancellationToken);
        if (stored is null) return null;
        using var reader = new StreamReader(stored.Content, Encoding.ASCII);
        return await reader.ReadToEndAsync(cancellationToken);
    }
}
