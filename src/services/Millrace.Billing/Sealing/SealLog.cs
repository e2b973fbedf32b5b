using Millrace.Core.Objects;

namespace Millrace.Billing.Sealing;

/// <summary>
/// An in-memory view of the seal log in the object store. Multiple processes can append concurrently: if two try to
/// create the same entry, one succeeds and the other must read the log again.
/// </summary>
internal sealed class SealLog
{
    private readonly IObjectStore _store;
    private readonly int _parallelism;
    private readonly List<Seal> _seals = [];
    private readonly Dictionary<DateTimeOffset, List<Seal>> _ofHour = [];
    private string _head = Seal.NoHash;

    /// <summary>Creates an empty view. Call <see cref="ReadAsync"/> to load the entries.</summary>
    public SealLog(IObjectStore store, BillingOptions options) =>
        (_store, _parallelism) = (store, options.StoreParallelism);

    /// <summary>All loaded entries, ordered by number.</summary>
    public IReadOnlyList<Seal> Seals => _seals;

    /// <summary>The total number of sealed records for each process run (epoch), as of the latest entry.</summary>
    public IReadOnlyList<EpochCount> Counts => _seals.Count == 0 ? [] : _seals[^1].Epochs;

    /// <summary>
    /// The hour at which the log starts, or null if the log is empty. Earlier hours count as complete, and late usage
    /// for them does not move the start.
    /// </summary>
    public DateTimeOffset? First { get; private set; }

    /// <summary>Returns an hour's seals in log order, or an empty list if the hour is not sealed.</summary>
    public IReadOnlyList<Seal> GetSeals(DateTimeOffset hour) => _ofHour.TryGetValue(hour, out var seals) ? seals : [];

    /// <summary>Returns whether an hour is sealed.</summary>
    public bool IsSealed(DateTimeOffset hour) => _ofHour.ContainsKey(hour);

    /// <summary>Returns the first unsealed hour at or after <paramref name="hour"/>.</summary>
    public DateTimeOffset GetNextUnsealedHour(DateTimeOffset hour)
    {
        while (IsSealed(hour)) hour = hour.AddHours(1);
        return hour;
    }

    /// <summary>Loads the entries that were appended since the last read.</summary>
    /// <exception cref="InvalidDataException">An entry is missing or the hash chain is broken.</exception>
    /// <exception cref="ObjectStoreException">An object store request failed.</exception>
    public async Task ReadAsync(CancellationToken cancellationToken)
    {
        ObjectKey? after = _seals.Count == 0 ? null : BillingKeys.Seal(_seals.Count);
        var keys = new List<ObjectKey>();
        await foreach (var head in _store.ListAsync(BillingKeys.Seals, after, cancellationToken)) keys.Add(head.Key);
        foreach (var chunk in keys.Chunk(_parallelism))
        {
            var read = await Task.WhenAll(
                chunk.Select(key => SealSerializer.ReadSealAsync(_store, key, cancellationToken)));
            foreach (var (key, entry) in chunk.Zip(read)) VerifyAndAdd(key, entry);
        }
    }

    /// <summary>Appends an entry.</summary>
    /// <returns>False if another process appended an entry first. Read the log again before retrying.</returns>
    /// <exception cref="ObjectStoreException">The request failed. The entry may still have been written.</exception>
    public async Task<bool> AppendAsync(Func<long, string, Seal> make, CancellationToken cancellationToken)
    {
        var seal = make(_seals.Count + 1, _head);
        var bytes = SealSerializer.Write(seal);
        var key = BillingKeys.Seal(seal.Number);
        if (!await SmallObjects.CreateAsync(_store, key, bytes, cancellationToken)) return false;
        Add(seal, SmallObjects.Hash(bytes));
        return true;
    }

    private void VerifyAndAdd(ObjectKey key, (Seal Value, string Hash)? entry)
    {
        var number = _seals.Count + 1;
        if (entry is not { } found || key != BillingKeys.Seal(number))
            throw new InvalidDataException($"The seal log has a gap: '{BillingKeys.Seal(number)}' is missing.");
        if (found.Value.Number != number || found.Value.Previous != _head)
            throw new InvalidDataException($"The seal log is corrupt: '{key}' or the entry before it was altered.");
        Add(found.Value, found.Hash);
    }

    private void Add(Seal seal, string hash)
    {
        _seals.Add(seal);
        if (!_ofHour.TryGetValue(seal.Hour, out var seals)) _ofHour[seal.Hour] = seals = [];
        seals.Add(seal);
        if (!seal.IsLate && (First is null || seal.Hour < First)) First = seal.Hour;
        _head = hash;
    }
}
