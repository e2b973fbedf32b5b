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
    private const int NeedsWidth = 62;
    private const double Gigabyte = 1e9;

    private static readonly JsonSerializerOptions Indented = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    /// <summary>Formats the plan as a table followed by a summary.</summary>
    public static string ToText(PlanFigures figures, CapacityPlan plan)
    {
        var text = new StringBuilder();
        text.AppendLine(Invariant(
            $"{figures.Rps:N0} requests/s of {figures.ImageKb:0.#} KB, results of {figures.ResultKb:0.#} KB, ")
            + Invariant($"{figures.JobsPercent:0.#} % durable jobs, {figures.CacheHitPercent:0.#} % cache hits"));
        text.AppendLine();
        if (plan.IsOneServerEnough) AppendSingleServer(text, plan.SingleServer);
        AppendRow(text, "", "servers", "total usage at peak", "limit (requests/s)");
        foreach (var part in plan.Parts) AppendRow(text, part);
        text.AppendLine();
        text.AppendLine(Invariant(
            $"Each server has {figures.Cores:0.#} cores and {figures.Gbit:0.#} Gbit/s in each direction. The target ")
            + Invariant($"is at most {figures.BusyPercent:0.#} % load with one server of each type down."));
        text.AppendLine("A serial load of 1 is the calculated ceiling of one process, which more cores do not raise.");
        foreach (var part in plan.Parts.Where(part => part.Servers < part.ServersNeeded))
            text.AppendLine(Invariant($"Too few {part.Name}: the target requires {part.ServersNeeded}."));
        text.AppendLine(DescribeCells(plan));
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
        ["cells"] = plan.Cells,
        ["cellsNeeded"] = plan.CellsNeeded,
        ["singleServer"] = new JsonObject
        {
            ["isEnough"] = plan.IsOneServerEnough,
            ["by"] = plan.SingleServer.Limit,
            ["fullAtRps"] = Round(plan.SingleServer.HoldsTo),
        },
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
        ["fullAtRps"] = Round(part.HoldsTo),
        ["fullAtRpsAllUp"] = Round(part.HoldsToAllUp),
        ["serversNeeded"] = part.Servers == 0 ? null : part.ServersNeeded,
    };

    private static double? Round(double rps) => double.IsFinite(rps) ? Math.Round(rps) : null;

    private static void AppendSingleServer(StringBuilder text, PlanPart server)
    {
        text.AppendLine(Invariant(
            $"One server is enough: 'millrace serve' handles up to {server.HoldsTo:N0} requests/s, limited by ")
            + $"{server.Limit}.");
        text.AppendLine("Use the following region only if the service must survive the loss of a server.");
        text.AppendLine();
    }

    private static string DescribeCells(CapacityPlan plan) => plan.Cells < plan.CellsNeeded
        ? Invariant($"Too few queue cells: the target requires {plan.CellsNeeded}.")
        : Invariant($"Queue cells (Queue:Rabbit:Cells): {plan.Cells}.");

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
