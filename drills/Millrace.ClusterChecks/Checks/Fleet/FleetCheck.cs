using Millrace.Harness.Running;

namespace Millrace.ClusterChecks.Checks.Fleet;

/// <summary>
/// Checks that three edges with the shipped settings can use 1,000 kernels. The kernels sleep instead of converting,
/// so that the fleet fits on one machine.
/// </summary>
internal static class FleetCheck
{
    private const int Tenants = 100_000;
    private const double BusyMin = 0.9;
    private const double RetainedMin = 0.97;
    private const int InFlightMin = 1000;

    /// <summary>
    /// Requests only the engines. The check starts edges and workers after it has created the tenants.
    /// </summary>
    public static RegionOptions Demand(RegionOptions options) => options with
    {
        Edges = 0,
        Workers = 0,
        Management = 1,
        StorageNodes = 1,
        HasLedger = true,
        Webhooks = false,
    };

    public static async Task<Verdict> RunAsync(RunningRegion region, CancellationToken cancellationToken)
    {
        Console.Out.WriteLine($"creating {Tenants:N0} tenants");
        await BulkTenants.CreateAsync(
            region, Tenants, BulkTenants.ReadShippedPlan(region.Options.Root), cancellationToken);
        string[] keys = [.. Enumerable.Range(0, Tenants).Select(BulkTenants.GetKey)];
        Console.Out.WriteLine(
            $"starting {FleetRoles.EdgeCount} edges and {FleetRoles.WorkerCount} workers with {FleetRoles.Kernels:N0} "
            + "kernels");
        var kernel = await StandInKernel.CompileAsync(region.Options.Root, region.Folder);
        await using var roles = new FleetRoles(region, kernel);
        await roles.StartAsync(cancellationToken);
        using var client = new FleetClient(region.Options.Root, keys);
        var samples = await new FleetScenario(roles, client, new FleetMeter(roles, region.Brokers))
            .RunAsync(cancellationToken);

        var history = new FleetHistory(client.Requests, kernel.ReadRuns());
        FleetReport.Print(samples, history);
        var verdict = new Verdict("fleet");
        ExpectCapacity(verdict, samples, history, roles);
        var lostSessions = roles.CountLostSessions();
        verdict.Expect(lostSessions == 0, $"the edges lost {lostSessions} worker sessions");
        await FleetReport.PrintPlanAsync(region.Options.ProgramPath, samples, history);
        return verdict;
    }

    private static void ExpectCapacity(Verdict verdict, FleetSamples samples, FleetHistory history, FleetRoles roles)
    {
        var busy = history.GetUsefullyBusy(samples.Steady.Window) / FleetRoles.Kernels;
        verdict.Expect(busy >= BusyMin, $"three edges keep {busy:P1} of the kernels busy");

        // No phase sends much more than the kernels can take, so the edges have no reason to reject any request.
        var errors = history.CountErrors(roles.Edges[^1].Start.Address, samples.KilledAt);
        verdict.Expect(
            errors.Count == 0, $"{errors.Values.Sum()} requests were rejected or failed {string.Join(' ', errors)}");

        var during = history.GetBusy(new Interval(samples.KilledAt, samples.AfterKill.Window.Start))
            / FleetRoles.Kernels;
        var after = history.GetUsefullyBusy(samples.AfterKill.Window) / FleetRoles.Kernels;
        verdict.Expect(during >= BusyMin, $"directly after an edge is killed, {during:P1} of the kernels are busy");
        verdict.Expect(
            after >= Math.Max(BusyMin, RetainedMin * busy), $"the other two edges keep {after:P1} of the kernels busy");

        var inFlight = history.GetInFlight(samples.OneEdge.Window, roles.Edges[0].Start.Address);
        verdict.Expect(inFlight >= InFlightMin, $"one edge holds {inFlight:N0} requests in flight");
    }
}
