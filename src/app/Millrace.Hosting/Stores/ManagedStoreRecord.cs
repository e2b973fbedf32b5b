using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Queue.Rabbit.Members;

namespace Millrace.Hosting.Stores;

/// <summary>The record of an edge, which is in the management service. Not thread-safe.</summary>
/// <param name="kind">One of <see cref="StoreKinds"/>.</param>
/// <param name="hasOriginalsBucket">Whether the edge has <c>Storage:Originals</c>.</param>
internal sealed partial class ManagedStoreRecord(
    string kind, bool hasOriginalsBucket, StoreIdFile file, IStoreFeed feed, IdentityReader reader,
    RegionMembership membership, TimeProvider time, ILogger<ManagedStoreRecord> log) : IStoreRecord
{
    private const string Accepting =
        "The store is being accepted. It is used in a few seconds, unless another edge still has the recorded one.";

    private static readonly TimeSpan AcceptanceDelay = StoreWatcher.Interval * 1.5;

    private long? _acceptedAt;
    private volatile bool _isAccepting;
    private volatile bool _lacksOriginalsBucket;
    private bool _hasRead;
    private bool _isFailing;

    public string Acceptance => DescribeAcceptance(reader.Region);

    public string? Refusal
    {
        get
        {
            if (_lacksOriginalsBucket) return DescribeMissingBucket(reader.Region);
            return _isAccepting ? Accepting : null;
        }
    }

    public static string DescribeMissingBucket(string? region) =>
        "The region's originals are in a bucket, but Storage:Originals is not set. Edges, management and billing need "
        + $"that section. To leave the originals behind, {DescribeAcceptance(region)}.";

    public static string DescribeAcceptance(string? region) =>
        $"run 'millrace regions accept-store {region ?? RegionNames.Default}'";

    public async Task UpdateAsync(StoreIdentity identity, IObjectStore store, CancellationToken cancellationToken)
    {
        if (!identity.IsRecorded && file.Read() is { } kept) identity.Record(kept);
        try
        {
            var id = await FindAsync(identity, store, cancellationToken);
            _isFailing = false;
            if (string.IsNullOrEmpty(id)) return;
            identity.Record(id);
            file.Write(id);
        }
        catch (IdentityFeedException exception)
        {
            if (!_isFailing) LogUnread(exception.Message);
            (_isFailing, _isAccepting) = (true, false);
            if (identity.Expected is null) await AssumeAsync(identity, store, cancellationToken);
        }
    }

    // Returns null while there is no record.
    private async Task<string?> FindAsync(
        StoreIdentity identity, IObjectStore store, CancellationToken cancellationToken)
    {
        var ids = await feed.ReadAsync(reader, cancellationToken);
        NoteOriginalsBucket(isRecorded: ids.GetValueOrDefault(StoreKinds.Originals) is { Length: > 0 });
        var id = ids.GetValueOrDefault(kind);
        if (MustWait(isAccepted: id == StoreProtocol.Accepted, identity)) return null;
        if (id == StoreProtocol.Accepted) return await OfferAsync(await CreateAsync());
        if (id is not null) return id;
        if (identity.Expected is not { } expected)
        {
            identity.Assume(await CreateAsync());
            return null;
        }

        // A restored database gets its record back. The first record waits for the other processes, so that one edge
        // with a wrong setting does not decide for a running region.
        return identity.IsRecorded || (identity.IsOwn && membership.IsStoreConfirmed)
            ? await OfferAsync(expected)
            : null;

        Task<string> CreateAsync() => StoreIdentity.FindOrCreateAsync(store, identity.IdKey, cancellationToken);

        async Task<string?> OfferAsync(string offered) =>
            (await feed.OfferAsync(reader, kind, offered, cancellationToken)).GetValueOrDefault(kind);
    }

    // An edge that still has the recorded store records it again first, so that a misconfigured one does not decide.
    private bool MustWait(bool isAccepted, StoreIdentity identity)
    {
        _acceptedAt = isAccepted ? _acceptedAt ?? time.GetTimestamp() : null;
        var hasRecordedStore = identity is { IsRecorded: true, IsOwn: true };
        _isAccepting = _acceptedAt is { } start && !hasRecordedStore && time.GetElapsedTime(start) < AcceptanceDelay;
        return _isAccepting;
    }

    // An edge that was already running when the bucket was added continues to serve the originals that it has.
    private void NoteOriginalsBucket(bool isRecorded)
    {
        if (!_hasRead || !isRecorded) _lacksOriginalsBucket = isRecorded && !hasOriginalsBucket;
        _hasRead = true;
    }

    // A region's own bucket has had an ID since its first start, whereas that of its originals may not have one yet.
    private async Task AssumeAsync(StoreIdentity identity, IObjectStore store, CancellationToken cancellationToken)
    {
        var id = kind == StoreKinds.Objects
            ? await StoreIdentity.FindAsync(store, identity.IdKey, cancellationToken)
            : await StoreIdentity.FindOrCreateAsync(store, identity.IdKey, cancellationToken);
        if (id is not null) identity.Assume(id);
    }

    [LoggerMessage(1100, LogLevel.Information,
        "Cannot read the IDs of the region's buckets from management, so the last known ones apply. {Reason}")]
    private partial void LogUnread(string reason);
}
