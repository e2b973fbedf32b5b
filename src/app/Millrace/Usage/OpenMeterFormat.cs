using System.Text.Json;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;

namespace Millrace.Usage;

/// <summary>
/// CloudEvents 1.0 as OpenMeter takes them: the tenant is the subject, the row's id the event's, so that it counts
/// a row once.
/// </summary>
/// <param name="type">Of the events; a meter names it.</param>
/// <param name="source">Whose events they are; a URI or a part of one.</param>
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
        json.WriteString("time", Text(row.Sum.Minute));
        json.WriteString("datacontenttype", "application/json");
        json.WriteStartObject("data");
        json.WriteString("lane", Name(row.Sum.Lane));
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

    private static string Name(Lane lane) => Enum.IsDefined(lane) ? lane.Name() : $"{lane:D}";
}
