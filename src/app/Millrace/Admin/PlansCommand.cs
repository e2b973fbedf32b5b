using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Millrace.Admin;

/// <summary>The <c>millrace plans</c> command.</summary>
internal static class PlansCommand
{
    private const int LimitMax = 1000;
    private static readonly string[] Columns = ["plan", "version", "currency", "monthlyMicros", "limits"];
    private static readonly string[] HistoryColumns = ["version", "from", "currency", "monthlyMicros", "limits"];

    private static readonly Argument<string> Plan = new("plan") { Description = "Plan name." };

    private static readonly Argument<FileInfo> File = new("file")
    {
        Description = "JSON file with the plan's limits and prices, in the format printed by 'millrace plans show "
            + "--json'. The 'plan', 'version' and 'from' fields are ignored.",
    };

    public static Command Create()
    {
        var list = new Command("list", "Lists all plans.");
        list.SetAction((parsed, token) => AdminOptions.RunAsync(
            parsed, client => client.ListAsync("plans", Columns, LimitMax, token)));
        var show = new Command("show", "Shows a plan's limits and prices.") { Plan };
        show.SetAction((parsed, token) => AdminOptions.RunAsync(
            parsed, client => client.ShowAsync(GetPlanPath(parsed), token)));
        var history = new Command("history", "Lists the versions of a plan.") { Plan };
        history.SetAction((parsed, token) => AdminOptions.RunAsync(
            parsed, client => client.ListAsync(GetPlanPath(parsed) + "/versions", HistoryColumns, LimitMax, token)));
        var put = new Command("put", "Creates a plan, or a new version that takes effect immediately.") { Plan, File };
        put.SetAction((parsed, token) => AdminOptions.RunAsync(
            parsed,
            client => client.PutAsync(GetPlanPath(parsed), _ => ReadTerms(parsed.GetRequiredValue(File)), token)));
        return AdminOptions.AddTo(new Command("plans", "Manages plans, which define tenants' limits and prices.")
        {
            list, show, put, history,
        });
    }

    private static string GetPlanPath(ParseResult parsed) =>
        "plans/" + Uri.EscapeDataString(parsed.GetRequiredValue(Plan));

    // Removes the read-only fields that the API includes in responses but does not accept in requests.
    private static JsonObject ReadTerms(FileInfo file)
    {
        try
        {
            var terms = JsonNode.Parse(System.IO.File.ReadAllText(file.FullName)) as JsonObject
                ?? throw new InvalidDataException($"The file '{file.FullName}' does not contain a JSON object.");
            foreach (var told in new[] { "plan", "version", "from" }) terms.Remove(told);
            return terms;
        }
        catch (JsonException exception)
        {
            throw new InvalidDataException($"'{file.FullName}' is not valid JSON: {exception.Message}", exception);
        }
    }
}
