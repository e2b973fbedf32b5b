using Millrace.Billing.Raw;
using Millrace.Core.Objects;
using Millrace.Core.Usage;

namespace Millrace.Billing.Sealing;

/// <summary>
/// Reads the upload progress (checkpoint) of each edge and worker run (epoch) from the object store and the usage
/// ledger. Also reads operators' declarations of lost records.
/// </summary>
internal sealed class EpochStatusReader(IObjectStore store, BillingOptions options)
{
    // A checkpoint never changes after its process has exited, so it can be cached.
    private readonly Dictionary<ObjectKey, UsageEpoch> _ended = [];

    /// <summary>Returns every epoch that has a checkpoint in a store. Record counts are not filled in.</summary>
    /// <exception cref="ObjectStoreException">An object store request failed.</exception>
    /// <exception cref="InvalidDataException">A checkpoint is malformed.</exception>
    public async Task<SortedDictionary<EpochId, EpochStatus>> ReadAsync(
        UsageSource source, CancellationToken cancellationToken)
    {
        var standings = new SortedDictionary<EpochId, EpochStatus>();
        foreach (var checkpoint in await ReadFromStoreAsync(source, cancellationToken))
        {
            // A process that has exited has two checkpoints, the periodic one and the final one. Use the one that shows
            // more progress, because a delayed write may have replaced the periodic checkpoint with an older version.
            var id = new EpochId(source.NamePrefix + checkpoint.Recorder, checkpoint.Epoch);
            if (!standings.TryGetValue(id, out var known) || checkpoint.IsAheadOf(known.Raw!))
                standings[id] = new EpochStatus { Id = id, Raw = checkpoint };
        }
        return standings;
    }

    /// <summary>Adds the checkpoints in a ledger to the epochs of the corresponding store.</summary>
    /// <param name="endedAfter">The ledger may omit epochs that ended before this time.</param>
    /// <exception cref="UsageLedgerException">A usage ledger request failed.</exception>
    public static async Task AddLedgerAsync(
        SortedDictionary<EpochId, EpochStatus> standings, UsageSource source, IUsageLedger ledger,
        DateTimeOffset endedAfter, CancellationToken cancellationToken)
    {
        await foreach (var checkpoint in ledger.ListEpochsAsync(endedAfter, cancellationToken))
        {
            var id = new EpochId(source.NamePrefix + checkpoint.Recorder, checkpoint.Epoch);
            var known = standings.GetValueOrDefault(id) ?? new EpochStatus { Id = id };
            standings[id] = known with { Ledger = checkpoint };
        }
    }

    /// <summary>Returns all loss declarations, ordered by epoch.</summary>
    /// <exception cref="ObjectStoreException">An object store request failed.</exception>
    /// <exception cref="InvalidDataException">A declaration is malformed.</exception>
    public async Task<IReadOnlyList<LostRecords>> ReadLossesAsync(CancellationToken cancellationToken)
    {
        var lost = new List<LostRecords>();
        await foreach (var head in store.ListAsync(BillingKeys.Lost, null, cancellationToken))
        {
            if (await SealSerializer.ReadLostAsync(store, head.Key, cancellationToken) is { } read)
                lost.Add(read.Value);
        }
        return lost;
    }

    private async Task<UsageEpoch[]> ReadFromStoreAsync(UsageSource source, CancellationToken cancellationToken)
    {
        var keys = new List<ObjectKey>();
        await foreach (var head in store.ListAsync(source.KeyPrefix + UsageKeys.Epochs, null, cancellationToken))
            keys.Add(head.Key);
        var checkpoints = new UsageEpoch?[keys.Count];
        await BoundedParallel.RunAsync(keys.Count, options.StoreParallelism, ReadAsync, cancellationToken);
        foreach (var (key, checkpoint) in keys.Zip(checkpoints))
        {
            if (checkpoint is { HasEnded: true }) _ended[key] = checkpoint;
        }
        return [.. checkpoints.OfType<UsageEpoch>()];

        async Task ReadAsync(int index, CancellationToken token) => checkpoints[index] =
            _ended.TryGetValue(keys[index], out var ended) ? ended : await ReadFromStoreAsync(keys[index], token);
    }

    private async Task<UsageEpoch?> ReadFromStoreAsync(ObjectKey key, CancellationToken cancellationToken)
    {
        if (await SmallObjects.ReadAsync(store, key, UsageSerializer.BytesMax, cancellationToken) is not { } text)
            return null;
        var checkpoint = UsageSerializer.ReadEpoch(text);
        return checkpoint.Value ?? throw new InvalidDataException($"'{key}': {checkpoint.Error}");
    }
}
