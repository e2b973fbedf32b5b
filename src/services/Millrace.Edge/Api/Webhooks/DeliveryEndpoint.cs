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
/// /v1/webhooks/deliveries/{id}:replay</c>. A delivery has the ID of its job or event. Deliveries of other tenants are
/// reported as not found.
/// </summary>
internal sealed partial class DeliveryEndpoint(
    IObjectStore store, WebhookObjects objects, TimeProvider time, ILogger<DeliveryEndpoint> log)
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

    /// <summary>Schedules a message to be sent again, regardless of its current state.</summary>
    public async Task<ApiResponse> ReplayAsync(ApiRequest call)
    {
        var target = call.GetRouteValue("id");
        if (!target.EndsWith(Replay, StringComparison.Ordinal)) return Problem.Create(ProblemKinds.NotFound);
        var found = await FindAsync(call, target[..^Replay.Length]);
        if (!found.IsSuccess) return found.Error;
        var delivery = found.Value;
        var due = new WebhookDue(
            delivery.Tenant, delivery.Id, TruncateToMilliseconds(time.GetUtcNow()), IsReplay: true);
        await objects.PutAsync(due, call.RequestAborted);
        LogReplay(delivery.Id);
        return ApiResponse.Json(DeliveryDto.From(delivery), StatusCodes.Status202Accepted);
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
