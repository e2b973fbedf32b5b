using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Millrace.Core.Api;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Webhooks;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Http.Problems;
using Millrace.Outbound;

namespace Millrace.Edge.Api.Webhooks;

/// <summary>
/// Handles <c>GET /v1/webhooks/deliveries</c>, <c>GET /v1/webhooks/deliveries/{id}</c> and <c>POST
/// /v1/webhooks/deliveries/{id}:replay</c>. A delivery has the ID of its job or event. Deliveries of other tenants are
/// reported as not found.
/// </summary>
internal sealed partial class DeliveryEndpoint(
    IObjectStore store, WebhookObjects objects, JobRepository jobs, WebhookDestinations destinations,
    TimeProvider time, ILogger<DeliveryEndpoint> log)
{
    /// <summary>The path of the deliveries collection.</summary>
    public const string Path = "/v1/webhooks/deliveries";

    private const string Replay = ":replay";

    public static Paging Pages { get; } =
        ApiPages.Create(limitDefault: 20, limitMax: 100, cursor => JobKeys.ParseId(cursor) is not null);

    /// <summary>Returns the tenant's deliveries, newest job first.</summary>
    public async Task<ApiResponse> ListAsync(ApiRequest call)
    {
        var page = Pages.Read(call);
        if (!page.IsSuccess) return page.Error;
        var period = TimeRange.Read(call);
        if (!period.IsSuccess) return period.Error;
        return ApiResponse.Json(await ReadAsync(call.Tenant, page.Value, period.Value, call.RequestAborted));
    }

    /// <summary>Returns a delivery and its attempts.</summary>
    public async Task<ApiResponse> GetAsync(ApiRequest call)
    {
        var found = await FindAsync(call, call.GetRouteValue("id"));
        return found.IsSuccess ? ApiResponse.Json(DeliveryDto.From(found.Value)) : found.Error;
    }

    /// <summary>Schedules a message to be sent again, in any state, if it still has a receiver.</summary>
    public async Task<ApiResponse> ReplayAsync(ApiRequest call)
    {
        var target = call.GetRouteValue("id");
        if (!target.EndsWith(Replay, StringComparison.Ordinal)) return Problem.Create(ProblemKinds.NotFound);
        var found = await FindAsync(call, target[..^Replay.Length]);
        if (!found.IsSuccess) return found.Error;
        var delivery = found.Value;
        if (await FindObstacleAsync(delivery, call.RequestAborted) is { } obstacle)
            return Problem.Create(ProblemKinds.NotReplayable, obstacle);
        var due = new WebhookDue(
            delivery.Tenant, delivery.Id, TruncateToMilliseconds(time.GetUtcNow()), IsReplay: true);
        await objects.PutAsync(due, call.RequestAborted);
        LogReplay(delivery.Id);
        return ApiResponse.Json(DeliveryDto.From(delivery), StatusCodes.Status202Accepted);
    }

    // Returns the reason for which a sender would drop the message, or null.
    private async Task<string?> FindObstacleAsync(WebhookDelivery delivery, CancellationToken cancellationToken)
    {
        var webhook = delivery.Body is null
            ? (await jobs.GetRecordAsync(delivery.Tenant, delivery.Id, cancellationToken))?.Webhook
            : delivery.Endpoint;
        if (webhook is null) return "The job's data has been deleted.";
        var (endpoint, _, refusal) = destinations.Find(delivery.Tenant, webhook);
        if (endpoint is null) return refusal;
        return endpoint.Accepts(delivery) ? null : $"The endpoint '{endpoint.Name}' does not get {delivery.Type}.";
    }

    private async Task<DeliveryPage> ReadAsync(
        string tenant, PageRequest page, TimeRange period, CancellationToken cancellationToken)
    {
        List<DeliveryDto> deliveries = [];
        var folder = WebhookKeys.GetDeliveriesPrefix(tenant);
        var after = page.After is { } cursor ? ObjectKey.Parse(folder + cursor) : period.GetStart(folder);
        var (seen, last) = (0, Guid.Empty);
        await foreach (var head in store.ListAsync(folder, after, cancellationToken))
        {
            if (WebhookKeys.ParseJobId(head.Key) is not { } job) continue;
            if (period.IsAfter(job)) break;
            if (seen == page.Limit) return new(deliveries, JobKeys.EncodeId(last));
            if (await objects.GetDeliveryAsync(tenant, job, cancellationToken) is { } delivery)
                deliveries.Add(DeliveryDto.From(delivery));
            (seen, last) = (seen + 1, job);
        }
        return new(deliveries, null);
    }

    private async Task<Result<WebhookDelivery, Problem>> FindAsync(ApiRequest call, string text)
    {
        var isId = Guid.TryParseExact(text, "D", out var id);
        var delivery = isId ? await objects.GetDeliveryAsync(call.Tenant, id, call.RequestAborted) : null;
        return delivery is null ? Problem.Create(ProblemKinds.DeliveryNotFound) : delivery;
    }

    // Object keys store times with millisecond precision.
    private static DateTimeOffset TruncateToMilliseconds(DateTimeOffset at) =>
        DateTimeOffset.FromUnixTimeMilliseconds(at.ToUnixTimeMilliseconds());

    [LoggerMessage(3070, LogLevel.Information, "The tenant requested a replay of the webhook for job {Job}.")]
    private partial void LogReplay(Guid job);
}
