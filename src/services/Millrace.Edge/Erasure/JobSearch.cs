using System.Collections.Concurrent;
using System.Security.Cryptography;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Originals;

namespace Millrace.Edge.Erasure;

/// <summary>The matching jobs in a part of a tenant's jobs.</summary>
/// <param name="Next">The encoded ID of the last job that was examined, or null if no jobs follow.</param>
internal sealed record JobMatches(IReadOnlyCollection<Guid> Ids, string? Next);

/// <summary>Finds the jobs whose source or watermark is an erased original.</summary>
internal sealed class JobSearch(IObjectStore store, string tenant, ErasureMatcher erased)
{
    /// <summary>The number of records and sources that one page examines.</summary>
    public const int ObjectsMax = 4_000;

    private const int ConcurrencyMax = 16;

    private readonly JobRepository _objects = new(store);

    /// <param name="after">The <see cref="JobMatches.Next"/> of the previous page, or null.</param>
    public async Task<JobMatches> FindAsync(string? after, CancellationToken cancellationToken)
    {
        var prefix = JobKeys.GetJobsPrefix(tenant);
        ObjectKey? start = after is null ? null : JobKeys.GetKeyAfter(prefix, after);
        var parts = await store.ListAsync(prefix, start, cancellationToken)
            .Select(head => JobObject.Parse(head.Key)).Where(part => part is not null).Select(part => part!.Value)
            .Where(part => part.Part is JobPart.Record or JobPart.Source)
            .Take(ObjectsMax).ToListAsync(cancellationToken);
        ConcurrentBag<Guid> found = [];
        var options =
            new ParallelOptions { MaxDegreeOfParallelism = ConcurrencyMax, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(parts.Select(part => part.Id).Distinct(), options, async (id, canceled) =>
        {
            if (await MatchesAsync(id, canceled)) found.Add(id);
        });
        return new(found, parts.Count < ObjectsMax ? null : JobKeys.EncodeId(parts[^1].Id));
    }

    private async Task<bool> MatchesAsync(Guid id, CancellationToken cancellationToken)
    {
        if (await _objects.GetRecordAsync(tenant, id, cancellationToken) is not { } record)
            return await HasErasedSourceAsync(id, cancellationToken);
        var path = OriginalPath.FromSource(record.SourceName ?? "");
        if (await erased.MatchesAsync(path, record.Source.ContentHash)) return true;
        return record.Watermark is { } watermark && await erased.MatchesWatermarkAsync(watermark.ContentHash);
    }

    // A submission stores the source before the record.
    private async Task<bool> HasErasedSourceAsync(Guid id, CancellationToken cancellationToken)
    {
        await using var source = await store.GetAsync(JobKeys.Source(tenant, id), null, cancellationToken);
        if (source is null) return false;
        var hash = await SHA256.HashDataAsync(source.Content, cancellationToken);
        return await erased.MatchesAsync(path: null, Convert.ToHexStringLower(hash));
    }
}
