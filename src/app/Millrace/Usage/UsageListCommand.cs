using System.CommandLine;
using System.Text.Json.Nodes;
using Millrace.Admin;
using Millrace.Connections;
using Millrace.Hosting;
using static Millrace.Admin.AdminCommand;

namespace Millrace.Usage;

/// <summary>The <c>millrace usage list</c> command, which reads a tenant's usage through the management API.</summary>
internal static class UsageListCommand
{
    private static readonly Option<string?> From = new("--from")
    {
        Description = "First day in UTC, for example 2026-11-25. Default: the first day of this month.",
    };

    private static readonly Option<string?> To = new("--to")
    {
        Description = "Day after the last day, for example 2026-12-01. Default: tomorrow.",
    };

    public static Command Create() => AdminOptions.AddTo(new AdminCommand(
        "list", "Lists a tenant's daily usage and shows its stored bytes.",
        $"tenants/{Tenant}/usage-report?from={From}&to={To}").Run(ListAsync));

    private static async Task<int> ListAsync(AdminCall call)
    {
        var (report, _) = await call.Client.GetVersionAsync(call.Path, call.Cancel);
        call.Client.Print(report, Write);
        if (!(bool)report["partial"]!) return ExitCode.Done;
        var reasons = report["regions"]!.AsArray().Append(report["storage"])
            .Where(part => $"{part!["status"]}" != "included")
            .Select(part => $"{part!["name"] ?? "Stored bytes"}: {part["detail"] ?? part["status"]}");
        return ServerConnection.Reject("The usage is incomplete. " + string.Join(" ", reasons));
    }

    private static void Write(JsonNode report)
    {
        var rows = report["usage"]!.AsArray().ToList();
        if (report["total"]?.DeepClone() is { } total)
        {
            total["day"] = "total";
            rows.Add(total);
        }
        JsonOutput.WriteTable(
            rows, "day", "region", "class", "responses", "results", "cacheHits", "bytesIn", "bytesOut", "pixels");
        if (report["storage"]?["bytes"] is { } bytes) Console.Out.WriteLine($"Stored originals: {bytes} bytes");
        foreach (var region in report["regions"]!.AsArray().Where(each => each!["completeUntil"] is not null))
            Console.Out.WriteLine($"Region {region!["name"]} is complete until {region["completeUntil"]}.");
    }
}
