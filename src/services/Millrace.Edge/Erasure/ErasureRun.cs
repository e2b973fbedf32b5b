using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Edge.Jobs;
using Millrace.Edge.UploadEvents;
using Millrace.Originals;

namespace Millrace.Edge.Erasure;

/// <summary>The services that every <see cref="ErasureRun"/> uses.</summary>
/// <param name="Store">The region's own store, which has the jobs.</param>
internal sealed record Erasers(
    IObjectStore Store, OriginalLibraries Libraries, CacheEraser Caches, JobEraser Jobs, UploadEventEraser Events);

/// <summary>
/// The work of one request that erases originals. Each step can be repeated, and none destroys what a later step needs
/// to find its objects, so an interrupted erasure simply starts again. Not thread-safe.
/// </summary>
internal sealed class ErasureRun
{
    public const string RunningJob = "a job that a worker has started";
    public const string Backup = "a backup that is reading the store";

    private const string RunningWrite =
        "an upload that is being stored, or for 16 minutes after one has been interrupted";

    private readonly Erasers _erasers;
    private readonly string _tenant;
    private readonly OriginalSelection _selection;
    private readonly OriginalLibrary[] _libraries;
    private readonly OriginalErasure[] _erasures;
    private readonly CancellationToken _canceled;
    private ErasureDto _done = ErasureDto.Nothing;

    public ErasureRun(Erasers erasers, Caller caller, OriginalSelection selection, CancellationToken cancellationToken)
    {
        (_erasers, _tenant, _selection, _canceled) = (erasers, caller.Tenant, selection, cancellationToken);

        // The region's own store can still have originals from before the tenant began to use a shared one.
        _libraries = [.. new[] { erasers.Libraries.Select(caller), erasers.Libraries.All[0] }.Distinct()];
        _erasures = Array.ConvertAll(_libraries, library => new OriginalErasure(library, _tenant, selection));
    }

    /// <param name="cursor">The position in the search for jobs, which comes after the originals, or null.</param>
    public async Task<ErasureDto> EraseAsync(string? cursor)
    {
        if (cursor is null && !await TryEraseOriginalsAsync()) return _done;
        if (!await TryEraseJobsAsync(cursor)) return _done;
        foreach (var erasure in _erasures) await erasure.FinishAsync(_canceled);
        foreach (var library in _libraries)
        {
            if (!await library.Store.TryScrubAsync(_canceled)) return _done with { WaitingFor = Backup };
        }
        return _done with { Complete = true };
    }

    /// <summary>Counts what <see cref="EraseAsync"/> would erase.</summary>
    public async Task<ErasureDto> CountAsync(string? cursor)
    {
        var hashes = await ReadHashesAsync();
        await foreach (var file in _erasures.ToAsyncEnumerable().SelectMany(erasure => erasure.ListAsync(_canceled)))
        {
            hashes.Add(file.Original.Sha256);
            if (cursor is null) Count(file);
        }
        var matcher = CreateMatcher(hashes);
        if (cursor is null)
        {
            var uploads = _libraries[0].Unfinished.ListAsync(_tenant, _canceled);
            _done = _done with
            {
                Uploads = await uploads.CountAsync(upload => _selection.Matches(upload.Path), _canceled),
                Events = await EraseEventsAsync(matcher, dryRun: true),
            };
        }
        var jobs = await FindJobsAsync(matcher, cursor);
        return _done with { Jobs = jobs.Ids.Count, Next = jobs.Next, Complete = jobs.Next is null };
    }

    private async Task<bool> TryEraseOriginalsAsync()
    {
        // The marks come first, so that no upload URL can store anything that the later steps have passed.
        foreach (var erasure in _erasures) await erasure.MarkAsync(_canceled);
        foreach (var library in _libraries)
        {
            var uploads = await library.Unfinished.DeleteAsync(_tenant, _selection.Matches, _canceled);
            _done = _done with { Uploads = _done.Uploads + uploads };
        }
        foreach (var erasure in _erasures)
        {
            if (!await TryEraseFilesAsync(erasure)) return false;
        }
        var matcher = CreateMatcher(await ReadHashesAsync());
        var events = await EraseEventsAsync(matcher, dryRun: false);
        _done = _done with { Events = events };
        return true;
    }

    // A request erases one batch, so that it ends within the timeouts of proxies.
    private async Task<bool> TryEraseFilesAsync(OriginalErasure erasure)
    {
        var batch = await erasure.RemoveBatchAsync(_canceled);
        var files = batch?.Files ?? [];
        var obstacle = await _erasers.Caches.PurgeAsync(_tenant, files.Select(file => file.Original), _canceled);
        if (obstacle is not null) return Wait(obstacle);
        if (batch is not null) await erasure.CloseBatchAsync(batch, _canceled);
        foreach (var file in files) Count(file);
        if (!await erasure.IsEmptyAsync(_canceled)) return false;
        if (!await erasure.TryDeleteLeftoversAsync(_canceled)) return Wait(RunningWrite);

        // A write can have been committed in the meantime.
        return await erasure.IsEmptyAsync(_canceled);
    }

    private async Task<bool> TryEraseJobsAsync(string? cursor)
    {
        var jobs = await FindJobsAsync(CreateMatcher(await ReadHashesAsync()), cursor);
        List<JobErasure> results = [];
        foreach (var id in jobs.Ids) results.Add(await _erasers.Jobs.EraseAsync(_tenant, id, _canceled));
        var isRunning = results.Contains(JobErasure.Running);
        _done = _done with
        {
            Jobs = results.Count(result => result == JobErasure.Erased),
            Next = isRunning ? cursor : jobs.Next,
        };
        return isRunning ? Wait(RunningJob) : jobs.Next is null;
    }

    private Task<int> EraseEventsAsync(ErasureMatcher matcher, bool dryRun) =>
        _erasers.Events.EraseAsync(_libraries[0].ErasureMarks, _tenant, matcher.MatchesAsync, dryRun, _canceled);

    private Task<JobMatches> FindJobsAsync(ErasureMatcher matcher, string? cursor) =>
        new JobSearch(_erasers.Store, _tenant, matcher).FindAsync(cursor, _canceled);

    private ErasureMatcher CreateMatcher(HashSet<string> hashes) =>
        new(_libraries[0], _tenant, _selection, hashes, _canceled);

    private async Task<HashSet<string>> ReadHashesAsync()
    {
        HashSet<string> hashes = [];
        foreach (var erasure in _erasures) hashes.UnionWith(await erasure.ReadHashesAsync(_canceled));
        return hashes;
    }

    private void Count(ErasedFile file) => _done = file.TrashId is null
        ? _done with { Originals = _done.Originals + 1 }
        : _done with { TrashEntries = _done.TrashEntries + 1 };

    private bool Wait(string obstacle)
    {
        _done = _done with { WaitingFor = obstacle };
        return false;
    }
}
