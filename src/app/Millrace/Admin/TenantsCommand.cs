using System.CommandLine;
using System.Text.Json.Nodes;

namespace Millrace.Admin;

/// <summary>The <c>millrace tenants</c> command.</summary>
internal static class TenantsCommand
{
    private static readonly string[] Columns = ["id", "name", "state", "plan", "createdAt", "deletedAt", "regions"];

    private static readonly Argument<string> Tenant = new("tenant")
    {
        Description = "Tenant ID, as shown by 'millrace tenants list'.",
    };

    private static readonly Option<string> Name = new("--name")
    {
        Description = "Display name of the tenant.",
        Required = true,
    };

    private static readonly Option<string> Plan = new("--plan")
    {
        Description = "Name of an existing plan to assign to the tenant.",
        DefaultValueFactory = _ => "standard",
    };

    private static readonly Option<string?> NewName = new("--name") { Description = "New display name." };
    private static readonly Option<string?> NewPlan = new("--plan") { Description = "Name of the plan to assign." };

    private static readonly Option<string?> Regions = new("--regions")
    {
        Description = "Comma-separated names of the only regions that may serve the tenant.",
    };

    private static readonly Option<bool> AllRegions = new("--all-regions")
    {
        Description = "Allow every region to serve the tenant, as for a tenant created without --regions.",
    };

    private static readonly Option<string?> State = new("--state")
    {
        Description = "List only tenants in this state: active, suspended or deleted.",
    };

    private static readonly Option<int> Limit = new("--limit")
    {
        Description = "Maximum number of tenants to list.",
        DefaultValueFactory = _ => 1000,
    };

    public static Command Create()
    {
        var list = new Command("list", "Lists tenants.") { State, Limit };
        list.SetAction((parsed, token) => AdminOptions.RunAsync(parsed, client => client.ListAsync(
            parsed.GetValue(State) is { } state ? "tenants?state=" + Uri.EscapeDataString(state) : "tenants",
            Columns, parsed.GetValue(Limit), token)));
        var create = new Command("create", "Creates a tenant.") { Name, Plan, Regions };
        create.SetAction((parsed, token) => AdminOptions.RunAsync(
            parsed, client => client.PostAsync("tenants", BuildCreation(parsed), token)));
        var change = new Command("change", "Changes a tenant's name, plan or allowed regions.")
        {
            Tenant, NewName, NewPlan, Regions, AllRegions,
        };
        change.SetAction((parsed, token) => AdminOptions.RunAsync(
            parsed, client => client.PutAsync(GetTenantPath(parsed), tenant => BuildUpdate(tenant, parsed), token)));
        return AdminOptions.AddTo(new Command("tenants", "Manages tenants (customer accounts).")
        {
            list, create, change,
            CreateSubcommand("show", "Shows a tenant's details.",
                (client, parsed, token) => client.ShowAsync(GetTenantPath(parsed), token)),
            CreateSubcommand("suspend", "Suspends a tenant. Its requests are rejected until it is resumed.",
                (client, parsed, token) => client.PostAsync(GetTenantPath(parsed) + ":suspend", null, token)),
            CreateSubcommand(
                "resume", "Reactivates a suspended tenant, or restores a deleted tenant during the grace period.",
                (client, parsed, token) => client.PostAsync(GetTenantPath(parsed) + ":resume", null, token)),
            CreateSubcommand(
                "delete", "Deletes a tenant. It can be restored during the grace period (30 days by default).",
                (client, parsed, token) => client.DeleteAsync(
                    GetTenantPath(parsed),
                    $"Deleted {parsed.GetValue(Tenant)}. To undo, run 'millrace tenants resume' during the grace "
                    + "period.",
                    token)),
        });
    }

    private static Command CreateSubcommand(
        string name, string does, Func<AdminClient, ParseResult, CancellationToken, Task<int>> act)
    {
        var command = new Command(name, does) { Tenant };
        command.SetAction((parsed, token) => AdminOptions.RunAsync(parsed, client => act(client, parsed, token)));
        return command;
    }

    private static string GetTenantPath(ParseResult parsed) =>
        "tenants/" + Uri.EscapeDataString(parsed.GetRequiredValue(Tenant));

    private static JsonObject BuildCreation(ParseResult parsed) => AddRegions(
        new JsonObject { ["name"] = parsed.GetValue(Name), ["plan"] = parsed.GetValue(Plan) }, parsed);

    private static JsonObject BuildUpdate(JsonNode? tenant, ParseResult parsed)
    {
        var changed = new JsonObject
        {
            ["name"] = parsed.GetValue(NewName) ?? tenant?["name"]?.GetValue<string>(),
            ["plan"] = parsed.GetValue(NewPlan) ?? tenant?["plan"]?.GetValue<string>(),
        };
        if (tenant?["overrides"] is { } overrides) changed["overrides"] = overrides.DeepClone();
        return parsed.GetValue(AllRegions) ? AllowAllRegions(changed, parsed) : AddRegions(changed, parsed);
    }

    private static JsonObject AllowAllRegions(JsonObject body, ParseResult parsed)
    {
        if (parsed.GetValue(Regions) is not null)
            throw new InvalidDataException("Specify either --regions or --all-regions, not both.");
        body["regions"] = new JsonArray();
        return body;
    }

    // Empty names are sent and rejected, so that an unset shell variable does not allow every region.
    private static JsonObject AddRegions(JsonObject body, ParseResult parsed)
    {
        if (parsed.GetValue(Regions)?.Split(',', StringSplitOptions.TrimEntries) is { } names)
            body["regions"] = new JsonArray([.. names.Select(name => (JsonNode)name)]);
        return body;
    }
}
