using Millrace.Billing.Raw;
using Millrace.Core.Objects;
using Millrace.Core.Usage;

namespace Millrace.Billing.Sealing;

/// <summary>
/// Reads what every epoch says of itself, in the object store and in the ledger, and what was declared lost.
/// </summary>
internal sealed class EpochReports(IObjectStore store, IUsageLedger? ledger, BillingOptions options)
{
    // An epoch that has ended says nothing new.
    private readonly Dictionary<ObjectKey, UsageEpoch> _ended = [];

    /// <summary>Every epoch that one of both knows, without counts.</summary>
    /// <param name="endedAfter">The ledger may leave out those that ended before.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <exception cref="ObjectStoreException">The store cannot.</exception>
    /// <exception cref="UsageLedgerException">The ledger cannot.</exception>
    /// <exception cref="InvalidDataException">A checkpoint cannot be read.</exception>
    public async Task<List<EpochStatus>> ReadAsync(DateTimeOffset endedAfter, CancellationToken cancellationToken)
    {
        var standings = new SortedDictionary<EpochId, EpochStatus>();
        foreach (var checkpoint in await RawAsync(cancellationToken))
        {
            // Its end stands apart from its checkpoint, which a late checkpoint may have replaced.
            var id = new EpochId(checkpoint.Recorder, checkpoint.Epoch);
            if (!standings.TryGetValue(id, out var known) || checkpoint.IsPast(known.Raw!))
                standings[id] = new EpochStatus { Id = id, Raw = checkpoint };
        }
        if (ledger is not null)
        {
            await foreach (var checkpoint in ledger.EpochsAsync(endedAfter, cancellationToken))
                Add(standings, checkpoint);
        }
        return [.. standings.Values];
    }

    /// <summary>Every loss that was declared, by epoch.</summary>
    /// <exception cref="ObjectStoreException">The store cannot.</exception>
    /// <exception cref="InvalidDataException">One cannot be read.</exception>
    public async Task<IReadOnlyList<LostRecords>> LostAsync(CancellationToken cancellationToken)
    {
        var lost = new List<LostRecords>();
        await foreach (var head in store.ListAsync(BillingKeys.Lost, null, cancellationToken))
        {
            if (await SealText.ReadLostAsync(store, head.Key, cancellationToken) is { } read) lost.Add(read.Value);
        }
        return lost;
    }

    private static void Add(SortedDictionary<EpochId, EpochStatus> standings, UsageEpoch checkpoint)
    {
        var id = new EpochId(checkpoint.Recorder, checkpoint.Epoch);
        var known = standings.GetValueOrDefault(id) ?? new EpochStatus { Id = id };
        standings[id] = known with { Ledger = checkpoint };
    }

    private async Task<UsageEpoch[]> RawAsync(CancellationToken cancellationToken)
    {
        var keys = new List<ObjectKey>();
        await foreach (var head in store.ListAsync(UsageKeys.Epochs, null, cancellationToken)) keys.Add(head.Key);
        var checkpoints = new UsageEpoch?[keys.Count];
        await BoundedParallel.RunAsync(keys.Count, options.StoreParallelism, ReadAsync, cancellationToken);
        foreach (var (key, checkpoint) in keys.Zip(checkpoints))
        {
            if (checkpoint is { HasEnded: true }) _ended[key] = checkpoint;
        }
        return [.. checkpoints.OfType<UsageEpoch>()];

        async Task ReadAsync(int index, CancellationToken token) => checkpoints[index] =
            _ended.TryGetValue(keys[index], out var ended) ? ended : await RawAsync(keys[index], token);
    }

    private async Task<UsageEpoch?> RawAsync(ObjectKey key, CancellationToken cancellationToken)
    {
        if (await StoredText.ReadAsync(store, key, UsageText.BytesMax, cancellationToken) is not { } text) return null;
        var (checkpoint, reason) = UsageText.ReadEpoch(text);
        return checkpoint ?? throw new InvalidDataException($"'{key}': {reason}");
    }
}
