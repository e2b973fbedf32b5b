using System.Text;

namespace Millrace.Core.Objects;

/// <summary>
/// What an object store is known by, whatever address it is reached at: the text of one object in it, made by whoever
/// comes first. Two members that read the same have the same store. Safe for any number of threads.
/// </summary>
public sealed class StoreIdentity
{
    /// <summary>The name of a member without an object store.</summary>
    public const string None = "none";

    /// <summary>The name while the store has not been read yet.</summary>
    public const string Unread = "unread";

    public static readonly ObjectKey Key = ObjectKey.Of("store-identity");

    private const int LengthMax = 64;
    private volatile string _text;

    private StoreIdentity(string text) => _text = text;

    /// <summary>The name as it is known now.</summary>
    public string Text => _text;

    /// <summary>Of a member that has a store; <see cref="ReadAsync"/> finds its name.</summary>
    public static StoreIdentity OfStore() => new(Unread);

    /// <summary>Of a member that has none.</summary>
    public static StoreIdentity OfNone() => new(None);

    /// <summary>
    /// Reads the store's name, and gives it one where it has none: the one that it had, if that is known. Once known it
    /// stays, so call it again from time to time: a rule that deletes a bucket's old objects may take this one too, and
    /// members that start then would take the others' store for another.
    /// </summary>
    /// <param name="store">The member's.</param>
    /// <param name="fresh">What it is called then.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <exception cref="ObjectStoreException">The store cannot be read or written now.</exception>
    public async Task ReadAsync(IObjectStore store, Guid fresh, CancellationToken cancellationToken)
    {
        if (await FindAsync(store, cancellationToken) is not { } found)
        {
            var text = Encoding.ASCII.GetBytes(_text == Unread ? fresh.ToString("N") : _text);
            await store.PutAsync(Key, new MemoryStream(text), text.Length, PutMode.Create, cancellationToken);

            // Another member may have been first.
            found = await FindAsync(store, cancellationToken) ?? Unread;
        }
        if (_text == Unread) _text = found;
    }

    private static async Task<string?> FindAsync(IObjectStore store, CancellationToken cancellationToken)
    {
        await using var stored = await store.GetAsync(Key, new ByteRange(0, LengthMax), cancellationToken);
        if (stored is null) return null;
        using var reader = new StreamReader(stored.Content, Encoding.ASCII);
        return await reader.ReadToEndAsync(cancellationToken);
    }
}
