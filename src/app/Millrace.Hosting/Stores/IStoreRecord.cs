using Millrace.Core.Objects;

namespace Millrace.Hosting.Stores;

/// <summary>The place outside a store from which a process learns the ID that the store must have.</summary>
internal interface IStoreRecord
{
    /// <summary>Tells the operator how to continue with the store as it is.</summary>
    string Acceptance { get; }

    /// <summary>Why the store must not be used even with the right ID, or null.</summary>
    string? Refusal => null;

    /// <summary>
    /// Whether a <see cref="StoreWatcher"/> keeps the identity up to date. Otherwise, each check reads the record, and
    /// a store without a record may be used.
    /// </summary>
    bool IsWatched => true;

    /// <summary>Tells the identity which ID to expect. Gives a new store an ID, and records it.</summary>
    /// <exception cref="IOException">The store or the record failed.</exception>
    Task UpdateAsync(StoreIdentity identity, IObjectStore store, CancellationToken cancellationToken);
}

/// <summary>The record of a process that only reads it, such as billing.</summary>
/// <param name="find">Returns the recorded ID, or null if there is none.</param>
internal sealed class ReadOnlyStoreRecord(string acceptance, Func<CancellationToken, Task<string?>> find) : IStoreRecord
{
    public string Acceptance => acceptance;

    public bool IsWatched => false;

    public async Task UpdateAsync(StoreIdentity identity, IObjectStore store, CancellationToken cancellationToken)
    {
        if (await find(cancellationToken) is { Length: > 0 } id) identity.Record(id);
    }
}
