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
        await ReportAsync(async () =>
        {
            var replayed =
                await Session.Edge.PostAsync<DeliveryDto>($"{DeliveriesPath}/{delivery.Id}:replay", null, Closing);
            return $"The message {replayed.MessageId} will be sent again.";
        });
    }
}
