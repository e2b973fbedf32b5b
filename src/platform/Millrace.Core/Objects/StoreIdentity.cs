using System.Security.Cryptography;
using System.Text;

namespace Millrace.Core.Objects;

/// <summary>
/// Decides whether a store is the one that a process should use. A store has a random ID in an object that is written
/// once, so an emptied store has none, and a wrong store has another. Thread-safe.
/// </summary>
/// <param name="key">The object that contains the ID.</param>
public sealed class StoreIdentity(ObjectKey key)
{
    /// <summary>What a process finds that has no object store.</summary>
    public const string None = "none";

    /// <summary>What a process finds in a store without an ID.</summary>
    public const string Missing = "missing";

    /// <summary>The ID of a local store, and of a region's own bucket.</summary>
    public static readonly ObjectKey Key = ObjectKey.Parse("store-identity");

    /// <summary>The ID of a bucket of originals, and of a single server's bucket.</summary>
    public static readonly ObjectKey BucketKey = ObjectKey.Parse("original-store-identity");

    // The credentials of a bucket of originals may be limited to keys that start with "original".
    private const string ProbePrefix = "original-probes/";
    private const int IdDigits = 32;
    private const int LengthMax = 64;

    private readonly Lock _lock = new();
    private volatile State _state = new(null, null, IsRecorded: false);

    public ObjectKey IdKey => key;

    /// <summary>The ID that was read last, <see cref="Missing"/>, <see cref="None"/>, or null if unread.</summary>
    public string? Found => _state.Found;

    /// <summary>The ID that the store must have, or null if it is unknown.</summary>
    public string? Expected => _state.Expected;

    /// <summary>Whether <see cref="Expected"/> comes from a record, and not from other processes.</summary>
    public bool IsRecorded => _state.IsRecorded;

    /// <summary>Whether the store had the expected ID when it was read last.</summary>
    public bool IsOwn => _state is { Expected: { } expected } state && state.Found == expected;

    /// <summary>Whether the store is known to lack the expected ID.</summary>
    public bool IsForeign => _state is { Expected: { } expected, Found: { } found } && found != expected;

    /// <summary>Whether the recorded ID was written anew after it was first read, as by a restore.</summary>
    public bool IsRewritten => _state.IsRewritten;

    /// <summary>Creates the identity for a process that has no store.</summary>
    public static StoreIdentity CreateNone() => new(Key) { _state = new(None, null, IsRecorded: false) };

    /// <summary>Expects the ID that is recorded outside the store.</summary>
    public void Record(string id) => Change(state => state.Expect(id) with { IsRecorded = true });

    /// <summary>Expects the ID that the region's edges announce, unless there is a record.</summary>
    public void Follow(string id) => Change(state => state.IsRecorded ? state : state.Expect(id));

    /// <summary>Expects an ID unless one is already expected.</summary>
    public void Assume(string id) => Change(state => state.Expected is null ? state.Expect(id) : state);

    /// <summary>Reads and returns <see cref="Found"/>.</summary>
    /// <exception cref="ObjectStoreException">The store cannot be read.</exception>
    public async Task<string> ReadAsync(IObjectStore store, CancellationToken cancellationToken)
    {
        var found = await FindObjectAsync(store, key, cancellationToken);
        Change(state => state.Read(found));
        return found?.Id ?? Missing;
    }

    /// <summary>
    /// Returns whether two clients reach the same objects, by writing a temporary object through one and looking for it
    /// through the other. An ID cannot prove this, because a copy of a store has the same ID.
    /// </summary>
    /// <exception cref="ObjectStoreException">A store failed.</exception>
    public static async Task<bool> AreSameAsync(
        IObjectStore written, IObjectStore read, CancellationToken cancellationToken)
    {
        var key = ObjectKey.Parse(ProbePrefix + CreateId());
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

    /// <summary>Returns the ID under a key, after storing a new one if there is none.</summary>
    /// <exception cref="ObjectStoreException">The store cannot be read or written.</exception>
    public static async Task<string> FindOrCreateAsync(
        IObjectStore store, ObjectKey key, CancellationToken cancellationToken)
    {
        if (await FindAsync(store, key, cancellationToken) is { } found) return found;
        if (key == Key && await MoveMark.ExistsAsync(store, cancellationToken))
            throw new ObjectStoreException(ObjectStoreFault.Unavailable, MoveMark.Unfinished);
        await store.PutAsync(key, Encoding.ASCII.GetBytes(CreateId()), PutMode.Create, cancellationToken);

        // Another process may have created the object first.
        return await FindAsync(store, key, cancellationToken) ?? throw new ObjectStoreException(
            ObjectStoreFault.Unavailable, $"The object '{key}' was not found immediately after it was written.");
    }

    /// <inheritdoc cref="FindAsync(IObjectStore, CancellationToken)"/>
    public static async Task<string?> FindAsync(
        IObjectStore store, ObjectKey key, CancellationToken cancellationToken) =>
        (await FindObjectAsync(store, key, cancellationToken))?.Id;

    private static async Task<IdObject?> FindObjectAsync(
        IObjectStore store, ObjectKey key, CancellationToken cancellationToken)
    {
        await using var stored = await store.GetAsync(key, new ByteRange(0, LengthMax), cancellationToken);
        if (stored is null) return null;
        using var reader = new StreamReader(stored.Content, Encoding.ASCII);
        return new(await reader.ReadToEndAsync(cancellationToken), stored.Head.ModifiedAt);
    }

    private static string CreateId() => RandomNumberGenerator.GetHexString(IdDigits, lowercase: true);

    private void Change(Func<State, State> change)
    {
        lock (_lock) _state = change(_state);
    }

    private sealed record IdObject(string Id, DateTimeOffset ModifiedAt);

    private sealed record State(string? Found, string? Expected, bool IsRecorded)
    {
        public bool IsRewritten { get; private init; }

        private IdObject? First { get; init; }

        public State Read(IdObject? found)
        {
            var next = this with { Found = found?.Id ?? Missing };
            if (!IsRecorded || next.Found != Expected) return next;
            return next with { First = First ?? found, IsRewritten = IsRewritten || found != (First ?? found) };
        }

        // A new ID may have been written after the last read.
        public State Expect(string id) =>
            this with { Expected = id, Found = Found == Missing && id != Expected ? null : Found };
    }
}
