using System.Text.Json;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;

namespace Millrace.Usage;

/// <summary>
/// Formats usage as CloudEvents 1.0 for OpenMeter. The subject is the tenant. The event ID is the row ID, so OpenMeter
/// counts each row only once.
/// </summary>
/// <param name="type">The event type that the OpenMeter meter selects.</param>
/// <param name="source">The CloudEvents source, a URI reference.</param>
internal sealed class OpenMeterFormat(string type, string source) : ExportFormat
{
    public override string MediaType => "application/cloudevents-batch+json";

    public override int BatchSize => 100;

    protected override bool Write(Utf8JsonWriter json, UsageRow row)
    {
        json.WriteStartObject();
        json.WriteString("specversion", "1.0");
        json.WriteString("id", row.Id);
        json.WriteString("source", source);
        json.WriteString("type", type);
        json.WriteString("subject", row.Sum.Tenant);
        json.WriteString("time", FormatTime(row.Sum.Minute));
        json.WriteString("datacontenttype", "application/json");
        json.WriteStartObject("data");
        json.WriteString("lane", GetLaneName(row.Sum.Lane));
        json.WriteString("class", row.Sum.Class.ToString().ToLowerInvariant());
        json.WriteNumber("answers", row.Sum.Answers);
        json.WriteNumber("billable", row.Sum.Billable);
        json.WriteNumber("bytes_in", row.Sum.BytesIn);
        json.WriteNumber("bytes_out", row.Sum.BytesOut);
        json.WriteNumber("pixels", row.Sum.Pixels);
        json.WriteEndObject();
        json.WriteEndObject();
        return true;
    }

    private static string GetLaneName(Lane lane) => Enum.IsDefined(lane) ? lane.Name() : $"{lane:D}";
}
