using Millrace.Core.Objects;

namespace Millrace.Hosting.Stores;

/// <summary>
/// The record of a process that does not ask the management service. It expects the ID that the edges announce, or the
/// one that they announced before its restart. Not thread-safe.
/// </summary>
/// <param name="patience">How long to wait for an edge before the store is taken as it is.</param>
internal sealed class AnnouncedStoreRecord(string acceptance, StoreIdFile file, TimeSpan patience, TimeProvider time)
    : IStoreRecord
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private long? _startedAt;

    public string Acceptance => acceptance;

    public async Task UpdateAsync(StoreIdentity identity, IObjectStore store, CancellationToken cancellationToken)
    {
        if (identity.Expected is null && file.Read() is { } kept) identity.Assume(kept);
        _startedAt ??= time.GetTimestamp();
        while (identity.Expected is null && time.GetElapsedTime(_startedAt.Value) < patience)
            await Task.Delay(PollInterval, time, cancellationToken);
        if (identity.Expected is null)
            identity.Assume(await StoreIdentity.FindOrCreateAsync(store, identity.IdKey, cancellationToken));
        file.Write(identity.Expected!);
    }
}
