using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Api;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Delivery.Sources;
using Millrace.Edge.Http.Callers;
using Millrace.Originals;

namespace Millrace.Edge.Api.Originals;

/// <summary>Handles <c>GET /v1/originals:trash</c>, <c>POST :empty-trash</c> and <c>:configure-trash</c>.</summary>
internal sealed partial class TrashEndpoint(
    ApiErrorHandler errors, OriginalActions actions, OriginalLibraries libraries, IOptions<OriginalsOptions> options,
    ILogger<TrashEndpoint> log)
{
    public static readonly long KeepSecondsMax = (long)OriginalTrash.KeepMax.TotalSeconds;

    private static readonly string KeepRule = $"an integer from 0 to {KeepSecondsMax}";

    private static readonly JsonFields<TrashSettingsDto> SettingsFields = new JsonFields<TrashSettingsDto>().Add(
        "keepSeconds", KeepRule,
        (_, value) => value.ValueKind == JsonValueKind.Number && value.TryGetInt64(out var seconds)
            && seconds <= KeepSecondsMax ? new(seconds) : null);

    public Task ListAsync(HttpContext context) => errors.HandleAsync(context, ApiCall.Originals, async _ =>
    {
        var caller = AuthenticatedCaller.From(context).Caller;
        if (OriginalListEndpoint.ReadLimit(context.Request.Query, out var limit) is { } badLimit) return badLimit;
        if (TrashRequest.ReadFilters(context.Request.Query, out var query) is { } invalid) return invalid;
        var page = await libraries.Select(caller).Trash
            .ListAsync(caller.Tenant, query with { Limit = limit }, context.RequestAborted);
        await ApiJson.SendAsync(context, new TrashPageDto(
            [.. page.Entries.Select(entry => OriginalResponse.ToDto(entry, page.Keep))], page.Next,
            (long)page.Keep.TotalSeconds, page.Bytes, page.Count));
        return null;
    });

    public Task EmptyAsync(HttpContext context) => actions.HandleAsync(context, async text =>
    {
        var (caller, request) = (AuthenticatedCaller.From(context).Caller, new TrashRequest(new()));
        if (TrashRequest.EmptyFields.Read(text, ref request) is { } invalid) return invalid;
        if (request is { All: false, Query: { Id: null, Prefix: "", Since: null, Until: null } })
            return OriginalRequest.BadParameter("all", "true if there is no id, prefix, since or until");
        var trash = libraries.Select(caller).Trash;
        var page = await trash.ListAsync(
            caller.Tenant, request.Query with { IncludesEvicted = true }, context.RequestAborted);
        var deleted = page.Entries.Count == 0 ? 0 : await trash.RemoveAsync(
            caller.Tenant, [.. page.Entries.Select(entry => entry.Id)], options.Value.GetGarbageLimit());
        if (deleted > 0) LogEmptied(caller.Tenant, deleted, caller.Key ?? "none");
        await ApiJson.SendAsync(context, new TrashDeletionDto(deleted, page.Next));
        return null;
    });

    public Task ConfigureAsync(HttpContext context) => actions.HandleAsync(context, async text =>
    {
        var (caller, settings) = (AuthenticatedCaller.From(context).Caller, new TrashSettingsDto(-1));
        if (SettingsFields.Read(text, ref settings) is { } invalid) return invalid;
        if (settings.KeepSeconds < 0) return OriginalRequest.BadParameter("keepSeconds", KeepRule);
        await libraries.Select(caller).Trash.SetKeepAsync(caller.Tenant, TimeSpan.FromSeconds(settings.KeepSeconds));
        LogConfigured(caller.Tenant, settings.KeepSeconds, caller.Key ?? "none");
        await ApiJson.SendAsync(context, settings);
        return null;
    });

    [LoggerMessage(3190, LogLevel.Information, "Tenant {Tenant} deleted {Count} entries of its trash (API key {Key})")]
    private partial void LogEmptied(string tenant, int count, string key);

    [LoggerMessage(3191, LogLevel.Information,
        "Tenant {Tenant} set the period of its trash to {Seconds} seconds (API key {Key})")]
    private partial void LogConfigured(string tenant, long seconds, string key);
}
