using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Millrace.Core.Api;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Webhooks;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Api.Webhooks;

/// <summary>
/// Handles <c>GET /v1/webhooks/deliveries</c>, <c>GET /v1/webhooks/deliveries/{id}</c> and <c>POST
/// /v1/webhooks/deliveries/{id}:replay</c>. A delivery has the same ID as its job. Deliveries of other tenants are
/// reported as not found.
/// </summary>
internal sealed partial class DeliveryEndpoint(
    ApiErrorHandler errors, IObjectStore store, WebhookObjects objects, TimeProvider time,
    ILogger<DeliveryEndpoint> log)
{
    /// <summary>The path of the deliveries collection.</summary>
    public const string Path = "/v1/webhooks/deliveries";

    private const int LimitDefault = 20;
    private const int LimitMax = 100;
    private const string Replay = ":replay";

    /// <summary>Returns the tenant's deliveries, newest job first.</summary>
    public Task ListAsync(HttpContext context) => errors.HandleAsync(context, ApiCall.Webhooks, HandleListAsync);

    /// <summary>Returns a delivery and its attempts.</summary>
    public Task GetAsync(HttpContext context) => errors.HandleAsync(context, ApiCall.Webhooks, async inner =>
    {
        var (delivery, problem) = await FindAsync(inner, GetRouteId(inner));
        if (delivery is null) return problem;
        await ApiJson.SendAsync(inner, DeliveryDto.From(delivery));
        return null;
    });

    /// <summary>Schedules a message to be sent again, regardless of its current state.</summary>
    public Task ReplayAsync(HttpContext context) => errors.HandleAsync(context, ApiCall.Webhooks, async inner =>
    {
        if (!GetRouteId(inner).EndsWith(Replay, StringComparison.Ordinal)) return Problem.Create(ProblemKinds.NotFound);
        var (delivery, problem) = await FindAsync(inner, GetRouteId(inner)[..^Replay.Length]);
        if (delivery is null) return problem;
        var due = new WebhookDue(
            delivery.Tenant, delivery.Id, TruncateToMilliseconds(time.GetUtcNow()), IsReplay: true);
        await objects.PutAsync(due, inner.RequestAborted);
        LogReplay(delivery.Id);
        await ApiJson.SendAsync(inner, DeliveryDto.From(delivery), StatusCodes.Status202Accepted);
        return null;
    });

    private async Task<Problem?> HandleListAsync(HttpContext context)
    {
        var tenant = ApiErrorHandler.GetTenant(context);
        var query = context.Request.Query;
        var text = query["limit"].ToString();
        var limit = LimitDefault;
        if (text.Length > 0 && !int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out limit))
            limit = 0;
        if (limit is < 1 or > LimitMax) return InvalidParameter("limit", $"an integer from 1 to {LimitMax}");
        var cursor = query["cursor"].ToString();
        var before = JobKeys.ParseId(cursor);
        if (cursor.Length > 0 && before is null)
            return InvalidParameter("cursor", "the value of 'next' from a previous response");
        var (page, next) = await ReadAsync(tenant, before, limit, context.RequestAborted);
        await ApiJson.SendAsync(context, new DeliveryPage([.. page.Select(DeliveryDto.From)], next));
        return null;
    }

    private async Task<(List<WebhookDelivery> Page, string? Next)> ReadAsync(
        string tenant, Guid? before, int limit, CancellationToken cancellationToken)
    {
        var page = new List<WebhookDelivery>();
        ObjectKey? after = before is { } id ? WebhookKeys.GetDeliveryKey(tenant, id) : null;
        var (seen, last) = (0, Guid.Empty);
        await foreach (var head in store.ListAsync(WebhookKeys.GetDeliveriesPrefix(tenant), after, cancellationToken))
        {
            if (WebhookKeys.ParseJobId(head.Key) is not { } job) continue;
            if (seen == limit) return (page, JobKeys.EncodeId(last));
            if (await objects.GetDeliveryAsync(tenant, job, cancellationToken) is { } delivery) page.Add(delivery);
            (seen, last) = (seen + 1, job);
        }
        return (page, null);
    }

    private async Task<(WebhookDelivery? Delivery, Problem? Problem)> FindAsync(HttpContext context, string text)
    {
        var tenant = ApiErrorHandler.GetTenant(context);
        var delivery = Guid.TryParseExact(text, "D", out var id)
            ? await objects.GetDeliveryAsync(tenant, id, context.RequestAborted)
            : null;
        return (delivery, delivery is null ? Problem.Create(ProblemKinds.DeliveryNotFound) : null);
    }

    private static string GetRouteId(HttpContext context) => context.Request.RouteValues["id"] as string ?? "";

    // Object keys store times with millisecond precision.
    private static DateTimeOffset TruncateToMilliseconds(DateTimeOffset at) =>
        DateTimeOffset.FromUnixTimeMilliseconds(at.ToUnixTimeMilliseconds());

    private static Problem InvalidParameter(string parameter, string allowed) =>
        Problem.Create(ProblemKinds.BadParameter) with { Parameter = parameter, Allowed = allowed };

    [LoggerMessage(3070, LogLevel.Information, "The tenant requested a replay of the webhook for job {Job}.")]
    private partial void LogReplay(Guid job);
}
