using Millrace.Core.Webhooks;
using Millrace.WebConsole.Api;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Jobs;

/// <summary>Lists a tenant's webhook deliveries with their attempts, and sends a message again.</summary>
public sealed partial class DeliveriesView
{
    private const string DeliveriesPath = "v1/webhooks/deliveries";
    private readonly CursorPages _pages = new();

    private static string? Describe(DeliveryDto delivery) =>
        delivery.NextAt is { } next ? $"Next attempt: {Format.Time(next)}" : delivery.Reason;

    private static string Describe(DeliveryAttempt attempt) =>
        (attempt.Status is { } status ? $"HTTP {Format.Count(status)}" : attempt.Reason)
        + $" in {Format.Duration(TimeSpan.FromMilliseconds(attempt.DurationMs))}";

    private Task<DeliveryPage> LoadAsync(CancellationToken token) =>
        Session.Edge.GetAsync<DeliveryPage>($"{DeliveriesPath}?limit=20{_pages.Query}", token);

    private async Task ReplayAsync(DeliveryDto delivery)
    {
        if (IsBusy) return;
        await RunAsync(async () =>
        {
            await RequireReceiverAsync(delivery);
            await Session.Edge.PostAsync($"{DeliveriesPath}/{delivery.Id}:replay", null, Closing);
        }, "The message will be sent again.");
    }

    // The API accepts every replay, and the sender drops it later if no endpoint wants it.
    private async Task RequireReceiverAsync(DeliveryDto delivery)
    {
        // An upload's event needs no subscription, and can name a URL instead of an endpoint.
        if (delivery.Type == OriginalEvent.TypeName) return;
        var endpoints = await Session.Management.ListAsync<EndpointForm>("v1/account/endpoints", Closing);
        var endpoint = endpoints.FirstOrDefault(each => each.Name == delivery.Endpoint)
            ?? throw new ApiException(404, null, $"Nothing was sent, because {delivery.Endpoint} was deleted.");
        var isJob = delivery.Type.StartsWith("job.", StringComparison.Ordinal);
        var isWanted = endpoint.Types.Count == 0 ? isJob : endpoint.Types.Contains(delivery.Type);
        if (isWanted) return;
        throw new ApiException(409, null, $"Nothing was sent, because {endpoint.Name} does not get {delivery.Type}.");
    }
}
