using Millrace.Core.Objects;
using Millrace.Core.Originals;

namespace Millrace.Originals;

/// <summary>The kinds of items that an erasure counts. The numbers are stored.</summary>
public enum ErasedKind
{
    Original = 0,
    TrashEntry = 1,
    Job = 2,
    Event = 3,
    Upload = 4,
}

/// <summary>Something that an erasure deletes. The property names are stored.</summary>
/// <param name="Id">Contains no path and no hash of a file.</param>
public sealed record ErasedItem(ErasedKind Kind, string Id);

/// <summary>The items that a region is about to delete. The property names are stored.</summary>
public sealed record TallyEntry(string Region, IReadOnlyList<ErasedItem> Items);

/// <summary>
/// Records the items of one erasure before they are deleted, so that its counts are exact after any interruption.
/// Regions that share the library share the numbered entries, and an item counts for the first one that has it. Methods
/// throw <see cref="ObjectStoreException"/> if the store fails.
/// </summary>
/// <param name="name">The name of the <see cref="ErasureJournal"/>.</param>
public sealed class ErasureTally(OriginalLibrary library, string tenant, string name, Guid erasure)
{
    private const int ConcurrencyMax = 16;

    private readonly IObjectStore _store = library.Store;
    private readonly string _prefix = $"{ErasureMarks.GetPrefix(tenant)}{name}.tallies/{erasure:N}/";

    public async Task AddAsync(TallyEntry entry, CancellationToken cancellationToken)
    {
        var number = await FindLastAsync(cancellationToken);
        PutOutcome outcome;
        do
        {
            outcome = await _store.WriteJsonAsync(
                GetKey(++number), entry, ErasureJson.Default.TallyEntry, PutMode.Create, cancellationToken);
        }
        while (outcome == PutOutcome.Exists);
    }

    /// <summary>Returns the entries in the order in which they were added.</summary>
    public async Task<List<TallyEntry>> ReadAsync(CancellationToken cancellationToken)
    {
        List<TallyEntry> entries = [];
        foreach (var numbers in Enumerable.Range(1, (int)await FindLastAsync(cancellationToken)).Chunk(ConcurrencyMax))
        {
            var read = await Task.WhenAll(numbers.Select(
                number => _store.ReadJsonAsync(GetKey(number), ErasureJson.Default.TallyEntry, cancellationToken)));
            entries.AddRange(read.OfType<TallyEntry>());
        }
        return entries;
    }

    public async Task DeleteAsync(CancellationToken cancellationToken)
    {
        await foreach (var head in _store.ListAsync(_prefix, null, cancellationToken))
            await _store.DeleteAsync(head.Key, cancellationToken);
    }

    private Task<long> FindLastAsync(CancellationToken cancellationToken) => NumberedLog.FindLastAsync(
        start: 0, async number => await _store.HeadAsync(GetKey(number), cancellationToken) is not null);

    private ObjectKey GetKey(long number) => ObjectKey.Parse(_prefix + OriginalKeys.FormatNumber(number));
}
