using Millrace.Core.Api;
using Millrace.Core.Objects;
using Millrace.Core.Webhooks;
using Millrace.Edge.Api.Requests;
using Millrace.Outbound;

namespace Millrace.Edge.Api.Webhooks;

/// <summary>Handles <c>GET /v1/webhooks/disabled-endpoints</c>.</summary>
internal sealed class DisabledEndpoints(IObjectStore store, WebhookObjects objects, WebhookDestinations destinations)
{
    public const string Path = "/v1/webhooks/disabled-endpoints";

    public async Task<ApiResponse> ListAsync(ApiRequest call) =>
        ApiResponse.Json(new DisabledEndpointsDto(await ReadAsync(call.Tenant, call.RequestAborted)));

    private async Task<List<DisabledEndpoint>> ReadAsync(string tenant, CancellationToken cancellationToken)
    {
        List<DisabledEndpoint> disabled = [];
        var prefix = WebhookKeys.GetEndpointsPrefix(tenant);
        await foreach (var head in store.ListAsync(prefix, null, cancellationToken))
        {
            // The state of a deleted endpoint stays in the store.
            var name = head.Key.ToString()[prefix.Length..];
            if (destinations.Find(tenant, name).Endpoint is not { } endpoint) continue;
            var state = await objects.GetEndpointStateAsync(endpoint, cancellationToken);
            if (state.OffSince is { } since) disabled.Add(new(name, since.UtcDateTime, state.OffReason));
        }
        return disabled;
    }
}
