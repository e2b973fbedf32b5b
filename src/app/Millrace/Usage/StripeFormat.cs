using System.Globalization;
using System.Text.Json;
using Millrace.Core.Usage;

namespace Millrace.Usage;

/// <summary>
/// Stripe's meter events (API v2): the row's id is the identifier, so that one that is sent again within a day is
/// refused as known.
/// </summary>
/// <param name="name">Of the events; a meter has it.</param>
/// <param name="value">
/// What is counted; nothing is sent for 0, nor for less, as the correction of an hour may have it.
/// </param>
/// <param name="customerOf">The customer of a tenant; null when there is none.</param>
internal sealed class StripeFormat(string name, Func<UsageSum, long> value, Func<string, string?> customerOf)
    : ExportFormat
{
    /// <summary>Stripe's longest name of an event.</summary>
    public const int NameMax = 100;

    public override string MediaType => "application/json";

    // With one event a post, an hour of 100,000 tenants takes about ten minutes; one post at a time takes hours.
    public override int Concurrency => 16;

    public override TimeSpan? AgeMax => TimeSpan.FromDays(35);

    public override bool IsDuplicate(string refusal) =>
        refusal.Contains("duplicate_meter_event", StringComparison.Ordinal)
        || refusal.Contains("already exists with identifier", StringComparison.Ordinal);

    protected override bool Write(Utf8JsonWriter json, UsageRow row)
    {
        if (value(row.Sum) <= 0 || customerOf(row.Sum.Tenant) is not { } customer) return false;
        json.WriteStartObject();
        json.WriteString("event_name", name);
        json.WriteString("identifier", row.Id);
        json.WriteString("timestamp", Text(row.Sum.Minute));
        json.WriteStartObject("payload");
        json.WriteString("stripe_customer_id", customer);
        json.WriteString("value", value(row.Sum).ToString(CultureInfo.InvariantCulture));
        json.WriteEndObject();
        json.WriteEndObject();
        return true;
    }
}
