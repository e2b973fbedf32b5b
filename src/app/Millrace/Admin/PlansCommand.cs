using System.CommandLine;
using System.Text.Json.Nodes;
using Millrace.Management.Plans;
using static Millrace.Admin.AdminCommand;

namespace Millrace.Admin;

/// <summary>The <c>millrace plans</c> command.</summary>
internal static class PlansCommand
{
    private static readonly Argument<string> Plan = new("plan") { Description = "Plan name." };

    private static readonly Argument<FileInfo> File = new("file")
    {
        Description = "JSON file with the plan's limits and prices, in the format printed by 'millrace plans show "
            + "--json'. The 'plan', 'version' and 'from' fields are ignored. Omitted prices and limits keep their "
            + "values.",
    };

    public static Command Create() => Group(
        "plans", "Manages plans, which define tenants' limits and prices.",
        new AdminCommand("list", "Lists all plans.", $"plans")
            .List("plan", "version", "currency", "monthlyMicros", "limits"),
        new AdminCommand("show", "Shows a plan's limits and prices.", $"plans/{Plan}").Show(),
        new AdminCommand("put", "Creates a plan, or a new version that takes effect immediately.", $"plans/{Plan}")
        {
            Inputs = [File, Replace],
        }.Run(PutAsync),
        new AdminCommand("history", "Lists the versions of a plan.", $"plans/{Plan}/versions")
            .List("version", "from", "currency", "monthlyMicros", "limits"));

    private static async Task<int> PutAsync(AdminCall call)
    {
        var terms = PlanDocument.Read(call.Parsed.GetRequiredValue(File).FullName);
        var (current, tag) = await call.Client.FindAsync(call.Path, call.Cancel);
        AddMissing(terms, call.KeepFields(current, "limits", "monthlyMicros", "charges"));
        return call.Client.Print(await call.Client.PutAsync(call.Path, terms, tag, call.Cancel));
    }

    private static void AddMissing(JsonObject given, JsonObject kept)
    {
        foreach (var (name, value) in kept)
        {
            if (!given.ContainsKey(name)) given[name] = value?.DeepClone();
            else if (given[name] is JsonObject inner) AddMissing(inner, value!.AsObject());
        }
    }
}
