using System.Text.Json.Nodes;
using Millrace.Harness.Running;

namespace Millrace.ClusterChecks.Checks.Regions;

/// <summary>The tenants of the check.</summary>
/// <param name="Global">Uses both regions.</param>
/// <param name="Resident">Is restricted to the near region.</param>
/// <param name="Publisher">Serves the origin's image by URL.</param>
/// <param name="Marketplace">Stores originals in both regions, and erases them.</param>
internal sealed record Tenants(Account Global, Account Resident, Account Publisher, Account Marketplace)
{
    /// <summary>The plan's rate limit and burst size.</summary>
    public const int RequestsPerSecond = 20;

    private const string Plan = "standard";

    public static async Task<Tenants> CreateAsync(
        Installation installation, Uri image, CancellationToken cancellationToken)
    {
        var management = installation.Management;
        await management.PutAsync($"/admin/v1/plans/{Plan}", CreatePlan(installation.Options), cancellationToken);
        var tenants = new Tenants(
            await CreateAccountAsync(management, "global", [], cancellationToken),
            await CreateAccountAsync(management, "resident", [installation.Near.Name], cancellationToken),
            await CreateAccountAsync(management, "publisher", [], cancellationToken),
            await CreateAccountAsync(management, "marketplace", [], cancellationToken));
        var path = $"/admin/v1/tenants/{tenants.Publisher.Tenant}/sources";
        var source = new JsonObject { ["scheme"] = image.Scheme, ["host"] = image.Host, ["port"] = image.Port };
        await management.PutAsync(path, new JsonObject { ["sources"] = new JsonArray(source) }, cancellationToken);
        foreach (var account in new[] { tenants.Publisher, tenants.Marketplace })
        {
            var unsigned = new JsonObject { ["unsigned"] = true };
            await management.PutAsync($"/admin/v1/tenants/{account.Tenant}/pictures", unsigned, cancellationToken);
        }
        var dialect = new JsonObject { ["name"] = "imgproxy", ["sources"] = new JsonArray("original:///") };
        var dialects = new JsonObject { ["dialects"] = new JsonArray(dialect) };
        path = $"/admin/v1/tenants/{tenants.Marketplace.Tenant}/dialects";
        await management.PutAsync(path, dialects, cancellationToken);
        return tenants;
    }

    private static async Task<Account> CreateAccountAsync(
        RegionManagement management, string name, JsonArray regions, CancellationToken cancellationToken)
    {
        var request = new JsonObject { ["name"] = name, ["plan"] = Plan, ["regions"] = regions };
        var created = await management.SendAsync(HttpMethod.Post, "/admin/v1/tenants", request, cancellationToken);
        var tenant = created!["id"]!.ToString();
        request = new JsonObject { ["name"] = name, ["scopes"] = new JsonArray("convert", "jobs", "account") };
        var key = await management.SendAsync(
            HttpMethod.Post, $"/admin/v1/tenants/{tenant}/keys", request, cancellationToken);
        return new Account(tenant, key!["key"]!.ToString());
    }

    // Every unit that the clients count has a price, so that it appears on the invoice.
    private static JsonNode CreatePlan(RegionOptions options)
    {
        var plan = JsonNode.Parse(File.ReadAllText(Path.Combine(options.Root, "packaging/region/standard.json")))!;
        (plan["limits"]!["requestsPerSecond"], plan["limits"]!["burst"]) = (RequestsPerSecond, RequestsPerSecond);
        plan["charges"] = new JsonArray(Charge("standard-results"), Charge("bytes-in"), Charge("bytes-out"));
        return plan;
    }

    private static JsonObject Charge(string unit) => new()
    {
        ["unit"] = unit,
        ["tiers"] = new JsonArray(new JsonObject { ["priceMicros"] = 1 }),
    };
}
