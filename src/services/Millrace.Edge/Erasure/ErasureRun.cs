using Millrace.Originals;

namespace Millrace.Edge.Erasure;

/// <summary>The unfinished erasures that one run of <see cref="ErasureHandler"/> advances together.</summary>
internal sealed class ErasureRun(
    string tenant, List<ErasureState> erasures, ErasureRecords records, OriginalLibraries libraries,
    CancellationToken canceled)
{
    private const int ConcurrencyMax = 16;

    private readonly Lazy<Task<List<(string Subject, OriginalSelection? Selection)>>> _begun =
        new(() => ListBegunAsync(records, tenant, canceled));

    public string Tenant => tenant;

    public IReadOnlyList<ErasureState> Erasures => erasures;

    public CancellationToken Canceled => canceled;

    /// <summary>Returns the erasures that can work on a stage.</summary>
    public List<ErasureState> In(ErasureStage stage) =>
        erasures.FindAll(erasure => erasure.Stage == stage && erasure.Obstacle is null);

    public Task ForEachAsync<T>(IEnumerable<T> items, Func<T, Task> act) => Parallel.ForEachAsync(
        items, new ParallelOptions { MaxDegreeOfParallelism = ConcurrencyMax, CancellationToken = canceled },
        async (item, _) => await act(item));

    /// <summary>
    /// Ends an erasure that another edge has completed, and returns whether it did. Call this between finding objects
    /// and deleting them, because those that were stored after the result must stay.
    /// </summary>
    public async Task<bool> SkipIfCompleteAsync(ErasureState erasure)
    {
        if (await records.ReadResultAsync(erasure.Id, canceled) is not { } result) return false;
        await records.CompleteAsync(erasure.Id, result, canceled);
        erasure.Stage = ErasureStage.Complete;
        return true;
    }

    /// <summary>
    /// Returns an erasure's journals in a library, starting with its own. The others belong to unfinished erasures that
    /// may have removed some of its files first.
    /// </summary>
    public async Task<List<ErasureJournal>> GetJournalsAsync(ErasureState erasure, OriginalLibrary library)
    {
        var overlapping =
            from other in await _begun.Value
            where erasure.Selection is { } own && other.Selection?.Overlaps(own) != false
            select other.Subject;
        var names = overlapping.Prepend(erasure.Id.Subject).Distinct();
        return [.. names.Select(name => new ErasureJournal(library, tenant, name))];
    }

    /// <summary>Returns the SHA-256 hashes in all journals of an erasure.</summary>
    public async Task<HashSet<string>> ReadHashesAsync(ErasureState erasure)
    {
        HashSet<string> hashes = [];
        foreach (var library in erasure.GetLibraries(libraries))
        {
            foreach (var journal in await GetJournalsAsync(erasure, library))
                hashes.UnionWith(await journal.ReadHashesAsync(canceled));
        }
        return hashes;
    }

    private static async Task<List<(string, OriginalSelection?)>> ListBegunAsync(
        ErasureRecords records, string tenant, CancellationToken cancellationToken)
    {
        var open = await records.ListOpenAsync(tenant, cancellationToken).Where(id => id.HasJournal)
            .ToListAsync(cancellationToken);
        var statuses = await Task.WhenAll(open.Select(id => records.ReadStatusAsync(id, cancellationToken)));
        return
        [
            .. from each in open.Zip(statuses)
               where each.Second is { HasBegun: true }
               select (each.First.Subject, each.Second!.Selected is { } text ? new OriginalSelection(text) : null),
        ];
    }
}
