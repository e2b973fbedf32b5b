using Millrace.Core.Objects;

namespace Millrace.Hosting.Stores;

/// <summary>Compares the ID in a store with its record. Concurrent callers share their requests. Thread-safe.</summary>
/// <param name="store">The store itself, without a <see cref="GuardedObjectStore"/>.</param>
/// <param name="name">Names the store at the start of a sentence. The text is public.</param>
internal sealed class StoreGuard(
    IObjectStore store, string name, StoreIdentity identity, IStoreRecord record, TimeProvider time)
{
    private readonly Lock _lock = new();
    private Task? _update;
    private (Task<string?> Found, long StartedAt)? _reading;
    private volatile bool _wasOwn;

    public IObjectStore Store => store;

    /// <summary>Whether the store had the expected ID when it was read last.</summary>
    public bool IsOwn => identity.IsOwn && Refusal is null;

    /// <summary>Whether the store has had the expected ID at any time.</summary>
    public bool WasOwn => _wasOwn;

    /// <summary>What is wrong with the store and what to do, or null. A store that is down has no problem.</summary>
    public string? Problem =>
        Refusal ?? (identity.IsForeign || identity.Found == StoreIdentity.Missing ? Mismatch : null);

    // The process still has the previous indexes and secrets in memory, and would build on them.
    private string? Refusal => identity.IsRewritten
        ? $"{name} was restored or accepted while this process was running. Restart the process."
        : record.Refusal;

    private string Mismatch =>
        $"{name} was emptied or replaced: its object '{identity.IdKey}' is missing or has changed. Check the Storage "
        + $"settings, or restore it from its backup. To use it as it is, {record.Acceptance}.";

    /// <summary>Reads the record and the store's ID again.</summary>
    /// <exception cref="IOException">The store or the record failed.</exception>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        await UpdateAsync().WaitAsync(cancellationToken);
        await ReadAsync(TimeSpan.Zero).WaitAsync(cancellationToken);
    }

    /// <summary>Requires that the store has had its ID within the given time.</summary>
    /// <exception cref="ObjectStoreException">The store lacks its ID, or cannot be read.</exception>
    public async Task RequireAsync(TimeSpan ageMax, CancellationToken cancellationToken)
    {
        if (record.IsWatched && identity.Expected is null) await UpdateAsync().WaitAsync(cancellationToken);
        var found = await ReadAsync(ageMax).WaitAsync(cancellationToken);
        if (found is null) return;

        // The ID may have been created since the shared read.
        if (identity.Found is null) found = await ReadAsync(TimeSpan.Zero).WaitAsync(cancellationToken);
        if (found == identity.Expected && Refusal is null) return;

        // As in an outage, clients retry, and jobs and usage records wait.
        throw new ObjectStoreException(ObjectStoreFault.Unavailable, Refusal ?? Mismatch);
    }

    // The shared tasks cannot be canceled. The store and the records have their own timeouts.
    private Task UpdateAsync()
    {
        lock (_lock)
        {
            if (_update is { IsCompleted: false }) return _update;
            return _update = Task.Run(() => record.UpdateAsync(identity, store, CancellationToken.None));
        }
    }

    private Task<string?> ReadAsync(TimeSpan ageMax)
    {
        lock (_lock)
        {
            if (_reading is ({ IsFaulted: false } found, var startedAt) && time.GetElapsedTime(startedAt) < ageMax)
                return found;
            _reading = (Task.Run(FindAsync), time.GetTimestamp());
            return _reading.Value.Found;
        }
    }

    // Returns null if the store needs no ID.
    private async Task<string?> FindAsync()
    {
        if (!record.IsWatched)
        {
            await UpdateAsync();
            if (identity.Expected is null) return null;
        }
        var found = await identity.ReadAsync(store, CancellationToken.None);
        if (IsOwn) _wasOwn = true;
        return found;
    }
}
