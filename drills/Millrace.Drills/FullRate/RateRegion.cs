using System.Diagnostics;
using System.Text.Json.Nodes;
using Millrace.Engines;
using Millrace.Engines.Seaweed;
using Millrace.Harness.Running;

namespace Millrace.Drills.FullRate;

/// <summary>Starts a region with the settings that <c>init region</c> generates, and with a plan's tenants.</summary>
internal static class RateRegion
{
    private const int TenantRateMax = 5_000;

    private const string Hosts = "edge=a worker=a bill=a manage=a database=a queue=q1,q2,q3 "
        + "store=http://store.invalid/millrace ledger=http://ledger.invalid";

    public static async Task<RunningRegion> StartAsync(
        RatePlan plan, SeaweedServer store, string folder, CancellationToken cancellationToken)
    {
        var options = new RegionOptions
        {
            Root = Checkout.Root,
            Folder = Path.Combine(folder, "region"),
            Edges = RatePlan.Edges,
            Workers = 1,
            Management = 1,
            HasLedger = true,
            Webhooks = false,
            StoreEndpoint = store.Endpoint,
            HasPackagedSettings = true,
            SettingsSource = Path.Combine(folder, "init/a/millrace"),

            // The ledger may lag, so it gets the CPU time that is left.
            HostOf = name => EngineHost.Loopback with { StartsSessions = name == "ledger", SessionNice = 10 },
            Prepare = (region, canceled) => BulkTenants.CreateAsync(region, plan.Tenants, CreatePlan(), canceled),
        };
        var init = new ProcessStartInfo(options.ProgramPath, ["init", "region", "--plain", "--hosts", Hosts])
        {
            ArgumentList = { "--out", Path.Combine(folder, "init") },
        };
        (await ChildProcess.RunAsync(init)).EnsureSuccess("init region");
        return await RunningRegion.StartAsync(options, cancellationToken);
    }

    private static JsonNode CreatePlan()
    {
        var plan = BulkTenants.ReadShippedPlan(Checkout.Root);
        (plan["limits"]!["requestsPerSecond"], plan["limits"]!["burst"]) = (TenantRateMax, TenantRateMax);
        string[] units = ["standard-results", "cache-hits", "bytes-out"];
        plan["charges"] = new JsonArray([.. units.Select(RegionManagement.Charge)]);
        return plan;
    }
}
