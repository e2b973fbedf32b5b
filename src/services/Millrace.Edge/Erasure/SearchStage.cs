using System.Collections.Concurrent;
using System.Security.Cryptography;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Edge.Jobs;
using Millrace.Edge.UploadEvents;
using Millrace.Originals;

namespace Millrace.Edge.Erasure;

/// <summary>
/// Does <see cref="ErasureStage.Search"/>. No index leads from a file to its events, jobs and temporary uploads, so a
/// pass reads all of the tenant's. The erasures that reach this stage during a pass share the next one.
/// </summary>
internal sealed class SearchStage(
    IObjectStore store, OriginalLibraries libraries, UploadEventEraser events, JobFiles jobFiles, JobEraser jobs,
    ErasureCounter counter, TimeProvider time)
{
    public const int PageSize = 1_000;

    // After this time, the position is stored.
    private static readonly TimeSpan RunDuration = TimeSpan.FromSeconds(10);

    public async Task RunAsync(ErasureRun run)
    {
        var waiting = run.In(ErasureStage.Search);
        var position = waiting.Select(erasure => erasure.Position).Max(StringComparer.Ordinal);
        var erasures = waiting.FindAll(erasure => erasure.Position == position);
        ConcurrentDictionary<ErasureState, ErasureMatcher> matchers = [];
        await run.ForEachAsync(erasures, async erasure => matchers[erasure] = await CreateMatcherAsync(run, erasure));
        var start = time.GetTimestamp();
        while (erasures.Count > 0 && time.GetElapsedTime(start) < RunDuration)
        {
            var (keys, next) = await ListPageAsync(run, erasures[0].Position);
            var matches = await FindAsync(run, keys, matchers);
            var affected = matches.SelectMany(match => match.Erasures).Distinct();
            await run.ForEachAsync(affected, erasure => CountAsync(run, erasure, matches));
            await run.ForEachAsync(matches, match => EraseAsync(run, match));
            erasures.RemoveAll(erasure => erasure.Stage == ErasureStage.Complete);
            erasures.ForEach(erasure => erasure.Position = next);
            if (next is not null) continue;
            erasures.ForEach(erasure => erasure.Stage = ErasureStage.Jobs);
            return;
        }
    }

    private async Task<ErasureMatcher> CreateMatcherAsync(ErasureRun run, ErasureState erasure)
    {
        List<OriginalLibrary> used = [.. erasure.GetLibraries(libraries)];
        var hashes = await run.ReadHashesAsync(erasure);
        if (erasure.IsDryRun)
        {
            // Nothing has been removed, so the journal lacks the files.
            var files = libraries.All.ToAsyncEnumerable()
                .SelectMany(library => erasure.Selection!.ListAsync(library, run.Tenant, run.Canceled));
            await foreach (var file in files) hashes.Add(file.Original.Sha256);
        }
        return new(used, run.Tenant, erasure.Selection, hashes, run.Canceled);
    }

    // A position is a key, or a prefix whose listing has not begun. The last page has no next position.
    private async Task<(List<ObjectKey> Keys, string? Next)> ListPageAsync(ErasureRun run, string? position)
    {
        var jobsPrefix = JobKeys.GetJobsPrefix(run.Tenant);
        string[] prefixes =
            [.. UploadEventEraser.GetPrefixes(run.Tenant), JobKeys.GetUploadsPrefix(run.Tenant), jobsPrefix];
        position ??= prefixes[0];
        var index = Array.FindIndex(prefixes, prefix => position.StartsWith(prefix, StringComparison.Ordinal));
        ObjectKey? after = position == prefixes[index] ? null : ObjectKey.Parse(position);
        var keys = await store.ListAsync(prefixes[index], after, run.Canceled).Select(head => head.Key)
            .Where(key => JobObject.Parse(key)?.Part is null or JobPart.Record or JobPart.Source)
            .DistinctBy(GetEnd).Take(PageSize).ToListAsync(run.Canceled);
        return (keys, keys.Count == PageSize ? GetEnd(keys[^1]).ToString() : prefixes.ElementAtOrDefault(index + 1));

        ObjectKey GetEnd(ObjectKey key) =>
            JobObject.Parse(key) is { } job ? JobKeys.GetKeyAfter(jobsPrefix, JobKeys.EncodeId(job.Id)) : key;
    }

    private async Task<List<Match>> FindAsync(
        ErasureRun run, List<ObjectKey> keys, IEnumerable<KeyValuePair<ErasureState, ErasureMatcher>> matchers)
    {
        ConcurrentBag<Match> matches = [];
        await run.ForEachAsync(keys, async key =>
        {
            if (await ReadAsync(run, key) is not { } files) return;
            var match = new Match(key, []);
            foreach (var (erasure, matcher) in matchers)
            {
                if (await matcher.MatchesAsync(files)) match.Erasures.Add(erasure);
            }
            if (match.Erasures.Count > 0) matches.Add(match);
        });
        return [.. matches];
    }

    private async Task<MentionedFiles?> ReadAsync(ErasureRun run, ObjectKey key)
    {
        if (JobObject.Parse(key) is { } job) return await jobFiles.ReadAsync(run.Tenant, job.Id, run.Canceled);
        if (IsUpload(key)) return await HashUploadAsync(key, run.Canceled);
        return await events.ReadFileAsync(key, run.Canceled) is var (path, hash) ? new(path, hash, []) : null;
    }

    private async Task<MentionedFiles?> HashUploadAsync(ObjectKey key, CancellationToken cancellationToken)
    {
        await using var upload = await store.GetAsync(key, null, cancellationToken);
        if (upload is null) return null;
        var hash = await SHA256.HashDataAsync(upload.Content, cancellationToken);
        return new(null, Convert.ToHexStringLower(hash), []);
    }

    private static bool IsUpload(ObjectKey key) => key.ToString().StartsWith(JobKeys.Uploads, StringComparison.Ordinal);

    private async Task CountAsync(ErasureRun run, ErasureState erasure, List<Match> matches)
    {
        if (await run.SkipIfCompleteAsync(erasure)) return;
        var items = matches.Where(match => match.Erasures.Contains(erasure)).Select(match => ToItem(match.Key));
        await counter.AddAsync(erasure, libraries.All[0], [.. items], run.Canceled);
    }

    private static ErasedItem ToItem(ObjectKey key) => JobObject.Parse(key) is { } job
        ? new(ErasedKind.Job, job.Id.ToString())
        : new(IsUpload(key) ? ErasedKind.Upload : ErasedKind.Event, key.ToString());

    private async Task EraseAsync(ErasureRun run, Match match)
    {
        var erasures = match.Erasures.FindAll(erasure => erasure is { IsDryRun: false, Stage: ErasureStage.Search });
        if (erasures.Count == 0) return;
        if (IsUpload(match.Key))
            await store.DeleteAsync(match.Key, run.Canceled);
        else if (JobObject.Parse(match.Key) is not { } job)
            await events.EraseAsync(run.Tenant, match.Key, run.Canceled);
        else if (!await jobs.TryEraseAsync(run.Tenant, job.Id, run.Canceled))
            erasures.ForEach(erasure => erasure.AwaitJob(job.Id));
    }

    /// <summary>An event, a job or a temporary upload, and the erasures that it belongs to.</summary>
    private sealed record Match(ObjectKey Key, List<ErasureState> Erasures);
}
