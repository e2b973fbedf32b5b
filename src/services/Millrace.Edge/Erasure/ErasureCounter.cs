using Millrace.Core.Identity;
using Millrace.Edge.Http.Regions;
using Millrace.Originals;

namespace Millrace.Edge.Erasure;

/// <summary>Counts what this region's part of an erasure deletes, or what a dry run finds. Thread-safe.</summary>
internal sealed class ErasureCounter(OriginalLibraries libraries, IRegionDirectory regions)
{
    /// <summary>Call this before deleting the items. Only a dry run counts a repeated item twice.</summary>
    /// <param name="library">The library whose store contains the items.</param>
    public async Task AddAsync(
        ErasureState erasure, OriginalLibrary library, List<ErasedItem> items, CancellationToken cancellationToken)
    {
        if (items.Count == 0) return;
        if (erasure.IsDryRun) erasure.Counts = erasure.Counts.Add(Count(items));
        else await GetTally(erasure, library).AddAsync(new(regions.OwnName, items), cancellationToken);
    }

    public async Task<ErasureDto> SumAsync(ErasureState erasure, CancellationToken cancellationToken)
    {
        List<TallyEntry> entries = [];
        foreach (var library in erasure.GetLibraries(libraries))
            entries.AddRange(await GetTally(erasure, library).ReadAsync(cancellationToken));

        // A single server can have moved to a region since.
        string[] names = [regions.OwnName, RegionNames.Default];
        var own = entries.SelectMany(entry => entry.Items, (entry, item) => (entry.Region, Item: item))
            .DistinctBy(each => each.Item.Id).Where(each => names.Contains(each.Region));
        return erasure.Counts.Add(Count(own.Select(each => each.Item)));
    }

    public async Task ForgetAsync(ErasureState erasure, CancellationToken cancellationToken)
    {
        foreach (var library in erasure.GetLibraries(libraries))
            await GetTally(erasure, library).DeleteAsync(cancellationToken);
    }

    private static ErasureTally GetTally(ErasureState erasure, OriginalLibrary library) =>
        new(library, erasure.Id.Tenant, erasure.Id.Subject, erasure.Id.Task);

    private static ErasureDto Count(IEnumerable<ErasedItem> items)
    {
        var counts = items.CountBy(item => item.Kind).ToDictionary();
        return new(
            Get(ErasedKind.Original), Get(ErasedKind.TrashEntry), Get(ErasedKind.Job), Get(ErasedKind.Event),
            Get(ErasedKind.Upload), Complete: true);

        int Get(ErasedKind kind) => counts.GetValueOrDefault(kind);
    }
}
