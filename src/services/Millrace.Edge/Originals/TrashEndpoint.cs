using System.ComponentModel;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Api;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Delivery.Sources;
using Millrace.Edge.Http.Callers;
using Millrace.Originals;

namespace Millrace.Edge.Originals;

/// <summary>Handles <c>GET /v1/originals:trash</c>, <c>POST :empty-trash</c> and <c>:configure-trash</c>.</summary>
internal sealed partial class TrashEndpoint(
    ApiErrorHandler errors, OriginalActions actions, OriginalLibraries libraries, IOptions<OriginalsOptions> options,
    OriginalSweepService sweep, TimeProvider time, ILogger<TrashEndpoint> log)
{
    public Task ListAsync(HttpContext context) => errors.HandleAsync(context, ApiCall.Originals, async _ =>
    {
        var caller = AuthenticatedCaller.From(context).Caller;
        if (OriginalListEndpoint.ReadLimit(context.Request.Query, out var limit) is { } badLimit) return badLimit;
        var query = TrashSelection.Read(context.Request.Query);
        if (!query.IsSuccess) return query.Error;
        var page = await libraries.Select(caller).Trash
            .ListAsync(caller.Tenant, query.Value with { Limit = limit }, context.RequestAborted);
        await ApiJson.SendAsync(context, new TrashPageDto(
            [.. page.Entries.Select(entry => OriginalResponse.ToDto(entry, page.Keep))], page.Next,
            (long)page.Keep.TotalSeconds, page.Bytes, page.Count));
        return null;
    });

    public Task EmptyAsync(HttpContext context) => actions.HandleAsync<EmptyTrashRequest>(context, RemoveAsync);

    private async Task<Problem?> RemoveAsync(HttpContext context, EmptyTrashRequest request)
    {
        var caller = AuthenticatedCaller.From(context).Caller;
        var trash = libraries.Select(caller).Trash;
        var page = await trash.ListAsync(
            caller.Tenant, request.ToQuery() with { Id = request.Id, IncludesEvicted = true }, context.RequestAborted);
        var deleted = page.Entries.Count == 0 ? 0 : await trash.RemoveAsync(
            caller.Tenant, [.. page.Entries.Select(entry => entry.Id)], options.Value.GetGarbageLimit());
        if (deleted > 0) LogEmptied(caller.Tenant, deleted, caller.Key ?? "none");
        await ApiJson.SendAsync(context, new TrashDeletionDto(deleted, page.Next));
        return null;
    }

    public Task ConfigureAsync(HttpContext context) =>
        actions.HandleAsync<ConfigureTrashRequest>(context, SetKeepAsync);

    private async Task<Problem?> SetKeepAsync(HttpContext context, ConfigureTrashRequest settings)
    {
        var caller = AuthenticatedCaller.From(context).Caller;
        var (trash, keep) = (libraries.Select(caller).Trash, TimeSpan.FromSeconds(settings.KeepSeconds));
        var previous = (await trash.ListAsync(caller.Tenant, new(Limit: 0), context.RequestAborted)).Keep;
        await trash.SetKeepAsync(caller.Tenant, keep);
        LogConfigured(caller.Tenant, settings.KeepSeconds, caller.Key ?? "none");

        // Only turning the trash off does not depend on the clock.
        if (keep == TimeSpan.Zero || (keep < previous && !sweep.HasClockJumped()))
        {
            var limit = options.Value.GetGarbageLimit();
            await trash.ExpireAsync(caller.Tenant, time.GetUtcNow(), limit, CancellationToken.None);
        }
        await ApiJson.SendAsync(context, new TrashSettingsDto(settings.KeepSeconds));
        return null;
    }

    [LoggerMessage(3190, LogLevel.Information, "Tenant {Tenant} deleted {Count} entries of its trash (API key {Key})")]
    private partial void LogEmptied(string tenant, int count, string key);

    [LoggerMessage(3191, LogLevel.Information,
        "Tenant {Tenant} set the period of its trash to {Seconds} seconds (API key {Key})")]
    private partial void LogConfigured(string tenant, long seconds, string key);
}

internal sealed record ConfigureTrashRequest(
    [property: Description(
        "The period. Older entries are deleted immediately. 0 turns the trash off. Range: 0 to 2592000.")]
    long KeepSeconds) : ActionRequest
{
    private static readonly long SecondsMax = (long)OriginalTrash.KeepMax.TotalSeconds;

    protected override Problem? Check() => KeepSeconds >= 0 && KeepSeconds <= SecondsMax
        ? null
        : OriginalRequest.BadParameter("keepSeconds", $"an integer from 0 to {SecondsMax}");
}
