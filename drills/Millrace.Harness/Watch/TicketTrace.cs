using System.Globalization;
using System.Text.Json;

namespace Millrace.Harness.Watch;

/// <summary>A ticket event. The names match the Step values in the product's log.</summary>
internal enum TicketStep
{
    /// <summary>The edge started to enqueue the ticket.</summary>
    Enqueueing,

    /// <summary>The queue confirmed the ticket.</summary>
    Stored,

    /// <summary>The queue delivered the ticket to a worker.</summary>
    Leased,
}

/// <summary>A log entry of the category <c>Millrace.Tickets</c> from an edge or worker.</summary>
/// <param name="Job">The ticket ID.</param>
/// <param name="Lane">The lane and cell, separated by a slash.</param>
/// <param name="Deliveries">Number of deliveries so far. Zero before the first.</param>
internal sealed record TicketTrace(
    TicketStep Step, Guid Job, string Tenant, string Lane, DateTimeOffset At, int Deliveries)
{
    private const string Category = "Millrace.Tickets";
    private const string Beginning = "{\"Timestamp\":";

    /// <summary>
    /// Parses a JSON log line, or returns null if it is not a ticket event. Ignores a truncated entry that a killed
    /// process left at the start of the line.
    /// </summary>
    public static TicketTrace? Read(string line)
    {
        var begins = line.LastIndexOf(Beginning, StringComparison.Ordinal);
        if (begins < 0 || !line.AsSpan(begins).Contains(Category, StringComparison.Ordinal)) return null;
        using var entry = JsonDocument.Parse(line.AsMemory(begins));
        var state = entry.RootElement.GetProperty("State");
        if (!Enum.TryParse<TicketStep>(Text(state, nameof(Step)), out var step)) return null;
        return new TicketTrace(
            step,
            Guid.Parse(Text(state, "Job")),
            Text(state, "Tenant"),
            $"{Text(state, "Lane")}/{Text(state, "Cell")}",
            DateTimeOffset.Parse(Text(entry.RootElement, "Timestamp"), CultureInfo.InvariantCulture),
            state.TryGetProperty(nameof(Deliveries), out var count)
                ? int.Parse(count.ToString(), CultureInfo.InvariantCulture)
                : 0);
    }

    private static string Text(JsonElement element, string name) => element.GetProperty(name).ToString();
}
