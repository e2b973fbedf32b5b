using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;

namespace Millrace.Admin;

/// <summary>The <c>millrace regions</c> command.</summary>
internal static class RegionsCommand
{
    private const int LimitMax = 1000;
    private static readonly string[] Columns = ["name", "url", "liveEdges", "createdAt", "removedAt"];

    private static readonly Argument<string> Name = new("name")
    {
        Description = "Region name, which is the value of Metering:Region in the region's processes.",
    };

    private static readonly Option<int> Overlap = new("--overlap")
    {
        Description = "Number of seconds for which the old credential remains valid, up to 2592000 (30 days).",
        DefaultValueFactory = _ => 24 * 60 * 60,
    };

    public static Command Create()
    {
        var list = new Command("list", "Lists regions, including removed regions, and their numbers of live edges.");
        list.SetAction((parsed, token) => AdminOptions.RunAsync(
            parsed, client => client.ListAsync("regions", Columns, LimitMax, token)));
        var show = new Command("show", "Shows a region's details.") { Name };
        show.SetAction((parsed, token) => AdminOptions.RunAsync(
            parsed, client => client.ShowAsync(GetPath(parsed), token)));
        var rotate = new Command("rotate", "Replaces a region's feed credential and prints the new one, only once.")
        {
            Name, Overlap,
        };
        rotate.SetAction((parsed, token) => AdminOptions.RunAsync(parsed, client => client.PostAsync(
            string.Create(
                CultureInfo.InvariantCulture, $"{GetPath(parsed)}:rotate?overlapSeconds={parsed.GetValue(Overlap)}"),
            null, token)));
        var remove = new Command("remove", "Permanently removes a region and invalidates its feed credential.")
        {
            Name,
        };
        remove.SetAction((parsed, token) => AdminOptions.RunAsync(parsed, client => client.DeleteAsync(
            GetPath(parsed), $"Removed {parsed.GetValue(Name)}. Billing still reads its usage store.", token)));
        return AdminOptions.AddTo(new Command("regions", "Manages the regions of an installation.")
        {
            list, CreateCreateCommand(), show, CreateChangeCommand(), rotate, remove,
        });
    }

    private static Command CreateCreateCommand()
    {
        var command = new Command("create", "Creates a region and prints its feed credential, only once.") { Name };
        var options = new RegionOptions(command, isNew: true);
        command.SetAction((parsed, token) => AdminOptions.RunAsync(parsed, client =>
        {
            var body = options.BuildBody(parsed, null);
            body["name"] = parsed.GetRequiredValue(Name);
            return client.PostAsync("regions", body, token);
        }));
        return command;
    }

    private static Command CreateChangeCommand()
    {
        var command = new Command("change", "Changes a region's URL, usage store or usage ledger.") { Name };
        var options = new RegionOptions(command, isNew: false);
        command.SetAction((parsed, token) => AdminOptions.RunAsync(parsed, client => client.PutAsync(
            GetPath(parsed), region => options.BuildBody(parsed, Require(region, parsed)), token)));
        return command;
    }

    private static JsonNode Require(JsonNode? region, ParseResult parsed) => region ?? throw new InvalidDataException(
        $"The region '{parsed.GetValue(Name)}' does not exist. Run 'millrace regions list' to see the regions.");

    private static string GetPath(ParseResult parsed) =>
        "regions/" + Uri.EscapeDataString(parsed.GetRequiredValue(Name));
}
