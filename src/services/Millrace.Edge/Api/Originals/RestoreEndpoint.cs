using Microsoft.AspNetCore.Http;
using Millrace.Core.Api;
using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Core.Originals;
using Millrace.Core.Tickets;
using Millrace.Edge.Admission;
using Millrace.Edge.Api.Jobs;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Api.Originals;

/// <summary>
/// Handles <c>POST /v1/originals:restore</c> and <c>:restore-prefix</c>. A restored file is verified and stored as a
/// new version, so that no cleanup of the trash can delete the file of a live original.
/// </summary>
internal sealed class RestoreEndpoint(
    OriginalActions actions, OriginalLibraries libraries, OriginalWriter writer, AdmissionGate gate)
{
    private const int EntriesMax = 256;
    private const long BytesMax = 32L << 20;

    // Concurrent writes share a commit.
    private static readonly ParallelOptions Writes = new() { MaxDegreeOfParallelism = 32 };

    public Task RestoreAsync(HttpContext context) => actions.HandleAsync(context, async text =>
    {
        var request = new TrashRequest(new());
        return TrashRequest.RestoreFields.Read(text, ref request)
            ?? (request.Query.Id is null ? OriginalRequest.BadParameter("id", "the ID of an entry in the trash") : null)
            ?? (request.Path is null ? null : OriginalRequest.CheckPath(request.Path))
            ?? await RestoreOneAsync(context, request);
    });

    // Without a start, a repeated request would restore the originals that the first one has replaced.
    public Task RestorePrefixAsync(HttpContext context) => actions.HandleAsync(context, async text =>
    {
        var request = new TrashRequest(new(Limit: EntriesMax));
        return TrashRequest.RestorePrefixFields.Read(text, ref request)
            ?? (request is { Overwrite: true, Query.Since: null }
                ? OriginalRequest.BadParameter("since", "the time to return to if overwrite is true")
                : await RestorePageAsync(context, request));
    });

    private async Task<Problem?> RestoreOneAsync(HttpContext context, TrashRequest request)
    {
        var (caller, aborted) = (AuthenticatedCaller.From(context).Caller, context.RequestAborted);
        var library = libraries.Select(caller);
        var page = await library.Trash.ListAsync(caller.Tenant, request.Query, aborted);
        if (page.Entries is not [var entry]) return await RepeatAsync(context, library, caller.Tenant, request);

        // Without the read scope, a key could restore a private image to a path that is served without signatures.
        var path = request.Path ?? entry.Original.Path;
        if (path != entry.Original.Path && CallerGate.Check(context, KeyScopes.OriginalsRead) is { } forbidden)
            return forbidden;
        using var admitted = gate.Enter(
            caller, Lane.Bulk, entry.Original.Bytes, SubmitEndpoint.UnlimitedWait, out var refusal);
        if ((refusal ?? admitted!.Pin()) is { } rejection) return rejection;
        var (result, problem) = await RestoreAsync(caller, entry, path, request.Overwrite, aborted);
        if (problem is null) await OriginalResponse.SendAsync(context, result!.After!, isNew: result.Before is null);
        return problem;
    }

    // A retry finds its own result.
    private static async Task<Problem?> RepeatAsync(
        HttpContext context, OriginalLibrary library, string tenant, TrashRequest request)
    {
        var current = request.Path is { } path ? await library.FindAsync(tenant, path, context.RequestAborted) : null;
        if (current?.RestoredFrom != request.Query.Id) return Problem.Create(OriginalProblems.NotInTrash);
        await OriginalResponse.SendAsync(context, current!, isNew: false);
        return null;
    }

    // With a start, each path gets the version that it had at that time. Otherwise, it gets its last version.
    private async Task<Problem?> RestorePageAsync(HttpContext context, TrashRequest request)
    {
        var (caller, aborted) = (AuthenticatedCaller.From(context).Caller, context.RequestAborted);
        var (library, query) = (libraries.Select(caller), request.Query);
        var page = Shorten(await library.Trash.ListAsync(
            caller.Tenant, query with { IsOldestFirst = query.Since is not null }, aborted));
        var entries = page.Entries.DistinctBy(entry => entry.Original.Path).ToList();
        using var admitted = gate.Enter(
            caller, Lane.Bulk, entries.Sum(entry => entry.Original.Bytes), SubmitEndpoint.UnlimitedWait,
            out var refusal);
        if ((refusal ?? admitted!.Pin()) is { } rejection) return rejection;
        var (problems, restored) = (new Problem?[entries.Count], 0);
        await Parallel.ForAsync(0, entries.Count, Writes, async (index, _) =>
        {
            var (entry, path) = (entries[index], entries[index].Original.Path);
            if (query.IsSupersededBy(entry, await library.FindAsync(caller.Tenant, path, aborted))) return;
            problems[index] = (await RestoreAsync(caller, entry, path, request.Overwrite, aborted)).Problem;
            if (problems[index] is null) Interlocked.Increment(ref restored);
        });
        if (problems.FirstOrDefault(problem => problem?.RetryAfter is not null) is { } temporary) return temporary;
        var canRead = CallerGate.Check(context, KeyScopes.OriginalsRead) is null;
        var skipped = entries.Zip(problems).Where(each => each.Second is not null).Select(each =>
            new SkippedEntryDto(each.First.Id, canRead ? each.First.Original.Path : null, each.Second!.Kind.Code));
        await ApiJson.SendAsync(context, new TrashRestorationDto(restored, [.. skipped], page.Next));
        return null;
    }

    // The files of a page are in memory together.
    private static TrashPage Shorten(TrashPage page)
    {
        var bytes = 0L;
        var entries = page.Entries.TakeWhile((entry, i) => (bytes += entry.Original.Bytes) <= BytesMax || i == 0)
            .ToList();
        return entries.Count == page.Entries.Count ? page : page with { Entries = entries, Next = entries[^1].Id };
    }

    private async Task<(WriteResult? Result, Problem? Problem)> RestoreAsync(
        Caller caller, TrashedOriginal entry, string path, bool overwrite, CancellationToken cancellationToken)
    {
        // A path that has the same file again, for example after an import, is not a conflict.
        var library = libraries.Select(caller);
        var current = overwrite ? null : await library.FindAsync(caller.Tenant, path, cancellationToken);
        if (current is not null && current.Sha256 != entry.Original.Sha256)
            return (null, OriginalResponse.PathInUse);
        var conditions = overwrite ? WriteConditions.None
            : current is null ? new() { IfNoneMatch = [WriteConditions.Any] }
            : new() { IfMatch = [current.ETag] };
        byte[] content;
        try
        {
            content = await library.ReadAsync(caller.Tenant, entry.Original, cancellationToken);
        }
        catch (ObjectStoreException exception) when (exception.Fault == ObjectStoreFault.Broken)
        {
            return (null, Problem.Create(OriginalProblems.Corrupt));
        }
        var upload = OriginalUpload.From(entry.Original, path, content) with { RestoredFrom = entry.Id };
        return await writer.StoreAsync(caller, upload, conditions with { RewritesIdentical = true });
    }
}
