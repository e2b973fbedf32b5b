using System.ComponentModel;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Api;
using Millrace.Core.Identity;
using Millrace.Core.Tickets;
using Millrace.Edge.Admission;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Originals;

namespace Millrace.Edge.Originals;

/// <summary>Handles <c>POST /v1/originals:restore</c> and <c>:restore-prefix</c>.</summary>
internal sealed class RestoreEndpoint(
    OriginalActions actions, OriginalLibraries libraries, OriginalWriter writer, AdmissionGate gate)
{
    private const int EntriesMax = 256;
    private const long BytesMax = 32L << 20;

    // Concurrent writes share a commit.
    private static readonly ParallelOptions Writes = new() { MaxDegreeOfParallelism = 32 };

    // Each write needs space for a second copy of its file.
    private static readonly ParallelOptions OneWrite = new() { MaxDegreeOfParallelism = 1 };

    public Task RestoreAsync(HttpContext context) => HandleAsync<RestoreOriginalRequest>(context, RestoreOneAsync);

    public Task RestorePrefixAsync(HttpContext context) =>
        HandleAsync<RestoreOriginalsRequest>(context, RestorePageAsync);

    // Without the read scope, a key could publish a deleted image again, and read it through an unsigned URL.
    private Task HandleAsync<TRequest>(HttpContext context, Func<HttpContext, TRequest, Task<Problem?>> restore)
        where TRequest : ActionRequest =>
        CallerGate.Check(context, KeyScopes.OriginalsRead) is { } forbidden
            ? ProblemWriter.WriteAsync(context, forbidden)
            : actions.HandleAsync(context, restore);

    private async Task<Problem?> RestoreOneAsync(HttpContext context, RestoreOriginalRequest request)
    {
        var (caller, aborted) = (AuthenticatedCaller.From(context).Caller, context.RequestAborted);
        var library = libraries.Select(caller);
        var page = await library.Trash.ListAsync(caller.Tenant, new() { Id = request.Id }, aborted);
        if (page.Entries is not [var entry]) return await RepeatAsync(context, library, caller.Tenant, request);
        var path = request.Path ?? entry.Original.Path;
        using var admitted = gate.Enter(
            caller, Lane.Bulk, entry.Original.Bytes, AdmissionGate.UnlimitedWait, out var refusal);
        if ((refusal ?? admitted!.Pin()) is { } rejection) return rejection;
        var result = await writer.RestoreAsync(caller, entry, path, request.Overwrite, aborted);
        if (!result.IsSuccess) return await writer.ExplainAsync(caller, result.Error);
        await OriginalResponse.SendAsync(context, result.Value.After!, isNew: result.Value.Before is null);
        return null;
    }

    // A retry finds its own result.
    private static async Task<Problem?> RepeatAsync(
        HttpContext context, OriginalLibrary library, string tenant, RestoreOriginalRequest request)
    {
        var current = request.Path is { } path ? await library.FindAsync(tenant, path, context.RequestAborted) : null;
        if (current?.RestoredFrom != request.Id) return Problem.Create(OriginalProblems.NotInTrash);
        await OriginalResponse.SendAsync(context, current!, isNew: false);
        return null;
    }

    // With a start, each path gets the version that it had at that time. Otherwise, it gets its last version.
    private async Task<Problem?> RestorePageAsync(HttpContext context, RestoreOriginalsRequest request)
    {
        var (caller, aborted) = (AuthenticatedCaller.From(context).Caller, context.RequestAborted);
        var (library, query) = (libraries.Select(caller), request.ToQuery() with { Limit = EntriesMax });
        var page = Shorten(await library.Trash.ListAsync(
            caller.Tenant, query with { IsOldestFirst = query.Since is not null, IncludesEvicted = true }, aborted));
        var entries = page.Entries.Where(entry => !entry.IsEvicted).DistinctBy(entry => entry.Original.Path).ToList();
        using var admitted = gate.Enter(
            caller, Lane.Bulk, entries.Sum(entry => entry.Original.Bytes), AdmissionGate.UnlimitedWait,
            out var refusal);
        if ((refusal ?? admitted!.Pin()) is { } rejection) return rejection;
        var (restored, problems) = await RestoreEntriesAsync(caller, request, entries, aborted);
        if (problems.FirstOrDefault(problem => problem?.Kind == OriginalProblems.ReplacingTooFast) is { } temporary)
            return temporary;
        var skipped = entries.Zip(problems).Where(each => each.Second is not null)
            .Select(each => new SkippedEntryDto(each.First.Id, each.First.Original.Path, each.Second!.Kind.Code))
            .Concat(await FindMissingAsync(caller, query, page, aborted));
        await ApiJson.SendAsync(context, new TrashRestorationDto(restored, [.. skipped], page.Next));
        return null;
    }

    private async Task<(int Restored, Problem?[] Problems)> RestoreEntriesAsync(
        Caller caller, RestoreOriginalsRequest request, List<TrashedOriginal> entries, CancellationToken aborted)
    {
        var library = libraries.Select(caller);
        var (problems, restored) = (new Problem?[entries.Count], 0);
        await Parallel.ForAsync(0, entries.Count, library.IsLowOnSpace ? OneWrite : Writes, async (index, _) =>
        {
            var (entry, path) = (entries[index], entries[index].Original.Path);
            if (request.ToQuery().IsSupersededBy(entry, await library.FindAsync(caller.Tenant, path, aborted))) return;
            problems[index] = (await writer.RestoreAsync(caller, entry, path, request.Overwrite, aborted)).Error;
            if (problems[index] is null) Interlocked.Increment(ref restored);
        });
        return (restored, problems);
    }

    private async Task<List<SkippedEntryDto>> FindMissingAsync(
        Caller caller, TrashQuery query, TrashPage page, CancellationToken aborted)
    {
        var restorer = new OriginalRestorer(libraries.Select(caller));
        List<SkippedEntryDto> missing = [];
        foreach (var entry in page.Entries.Where(entry => entry.IsEvicted).DistinctBy(entry => entry.Original.Path))
        {
            if (await restorer.IsMissingAsync(caller.Tenant, query, entry, aborted))
                missing.Add(new(entry.Id, entry.Original.Path, SkippedEntryDto.Evicted));
        }
        return missing;
    }

    // The files of a page are in memory together.
    private static TrashPage Shorten(TrashPage page)
    {
        var bytes = 0L;
        var entries = page.Entries
            .TakeWhile((entry, i) => entry.IsEvicted || (bytes += entry.Original.Bytes) <= BytesMax || i == 0).ToList();
        return entries.Count == page.Entries.Count ? page : page with { Entries = entries, Next = entries[^1].Id };
    }
}

internal sealed record RestoreOriginalRequest([property: Description("The ID of the entry.")] string Id) : ActionRequest
{
    [Description("The path to restore to. Default: the entry's path.")]
    public string? Path { get; init; }

    [Description("Whether another file at that path may be replaced. Default: false.")]
    public bool Overwrite { get; init; }

    public static Problem? CheckId(string id) =>
        TrashedOriginal.IsId(id) ? null : OriginalRequest.BadParameter("id", "the ID of an entry in the trash");

    protected override Problem? Check() => CheckId(Id) ?? (Path is null ? null : OriginalRequest.CheckPath(Path));
}
