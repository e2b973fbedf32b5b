using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Millrace.Plan;

/// <summary>Formats a capacity plan as text or JSON.</summary>
internal static class PlanReport
{
    private const int NameWidth = 14;
    private const int ServersWidth = 9;
    private const int NeedsWidth = 32;
    private const double Gigabyte = 1e9;

    private static readonly JsonSerializerOptions Indented = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    /// <summary>Formats the plan as a table followed by a summary.</summary>
    public static string ToText(PlanFigures figures, CapacityPlan plan)
    {
        var text = new StringBuilder();
        text.AppendLine(Invariant(
            $"{figures.Rps:N0} requests/s of {figures.ImageKb:0.#} KB, results of {figures.ResultKb:0.#} KB, ")
            + Invariant($"{figures.JobsPercent:0.#} % durable jobs"));
        text.AppendLine();
        AppendRow(text, "", "servers", "total usage at peak", "limit (requests/s)");
        foreach (var part in plan.Parts) AppendRow(text, part);
        text.AppendLine();
        text.AppendLine(Invariant(
            $"Each server has {figures.Cores:0.#} cores and {figures.Gbit:0.#} Gbit/s in each direction. With one ")
            + Invariant($"server of each type down, the others are at most {figures.BusyPercent:0.#} % busy."));
        text.AppendLine(Invariant($"Storage per day: {plan.KeptBytes / Gigabyte:N0} GB for durable jobs, ")
            + Invariant($"{plan.RecordBytes / Gigabyte:N1} GB for usage records."));
        text.Append("First bottleneck: " + DescribeBottleneck(plan.Bottleneck));
        return text.ToString();
    }

    /// <summary>Formats the plan and its inputs as JSON.</summary>
    public static string ToJson(PlanFigures figures, CapacityPlan plan) => new JsonObject
    {
        ["figures"] = JsonSerializer.SerializeToNode(figures, Indented),
        ["parts"] = new JsonArray([.. plan.Parts.Select(ToJson)]),
        ["storage"] = new JsonObject
        {
            ["jobBytesADay"] = plan.KeptBytes,
            ["usageRecordBytesADay"] = plan.RecordBytes,
        },
        ["breaksFirst"] = plan.Bottleneck is { HoldsTo: < double.PositiveInfinity } first
            ? new JsonObject { ["part"] = first.Name, ["by"] = first.Limit, ["rps"] = Math.Round(first.HoldsTo) }
            : null,
    }.ToJsonString(Indented);

    private static JsonNode ToJson(PlanPart part) => new JsonObject
    {
        ["name"] = part.Name,
        ["servers"] = part.Servers == 0 ? null : part.Servers,
        ["needs"] = new JsonObject(part.Needs.Select(need => KeyValuePair.Create(need.Unit, (JsonNode?)need.Amount))),
        ["fullAtRps"] = double.IsFinite(part.HoldsTo) ? Math.Round(part.HoldsTo) : null,
    };

    private static void AppendRow(StringBuilder text, PlanPart part) => AppendRow(
        text, part.Name, part.Servers == 0 ? "" : Invariant($"{part.Servers}"),
        string.Join(", ", part.Needs.Where(need => need.Amount > 0)
            .Select(need => Invariant($"{need.Amount:#,0.##} {need.Unit}"))),
        double.IsFinite(part.HoldsTo) ? Invariant($"{part.HoldsTo:N0}") : "");

    private static void AppendRow(StringBuilder text, string name, string servers, string needs, string holdsTo) =>
        text.AppendLine(
            $"{name.PadRight(NameWidth)}{servers.PadLeft(ServersWidth)}  {needs.PadRight(NeedsWidth)}{holdsTo}"
                .TrimEnd());

    private static string DescribeBottleneck(PlanPart part) => double.IsFinite(part.HoldsTo)
        ? Invariant($"{part.Name}, by {part.Limit}, at {part.HoldsTo:N0} requests/s")
            + (part.Servers == 0 ? "" : " with one server down")
        : "none of the modeled components";

    private static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
