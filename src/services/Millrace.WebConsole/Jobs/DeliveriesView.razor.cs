using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Jobs;

/// <summary>Lists a tenant's webhook deliveries with their attempts, and sends a message again.</summary>
public sealed partial class DeliveriesView
{
    private const string DeliveriesPath = "v1/webhooks/deliveries";
    private readonly CursorPages _pages = new();

    private static string? Describe(Delivery delivery) =>
        delivery.NextAt is { } next ? $"Next attempt: {Format.Time(next)}" : delivery.Reason;

    private static string Describe(Attempt attempt) =>
        (attempt.Status is { } status ? $"HTTP {Format.Count(status)}" : attempt.Reason)
        + $" in {Format.Duration(TimeSpan.FromMilliseconds(attempt.DurationMs))}";

    private Task<DeliveryList> LoadAsync(CancellationToken token) =>
        Session.Edge.GetAsync<DeliveryList>($"{DeliveriesPath}?limit=20{_pages.Query}", token);

    private async Task ReplayAsync(Delivery delivery) => await RunAsync(
        () => Session.Edge.PostAsync($"{DeliveriesPath}/{delivery.Id}:replay", null, Closing),
        "The message will be sent again.");

    private sealed record DeliveryList(IReadOnlyList<Delivery> Deliveries, string? Next);

    private sealed record Delivery(
        Guid Id, string Type, string Endpoint, string State, string? Reason, DateTimeOffset? NextAt,
        IReadOnlyList<Attempt> Tries);

    private sealed record Attempt(DateTimeOffset At, double DurationMs, int? Status, string? Reason);
}
