using Millrace.ClusterChecks.Checks.Fleet;
using Millrace.ClusterChecks.Checks.Regions;
using Millrace.Harness.Load;
using Millrace.Harness.Running;

namespace Millrace.ClusterChecks.Checks;

/// <summary>The environment in which a check runs.</summary>
/// <param name="Region">A region that has started completely.</param>
/// <param name="Photos">The images to convert.</param>
internal sealed record CheckContext(RunningRegion Region, Photos Photos, TimeProvider Time)
{
    public IReadOnlyList<Uri> EdgeAddresses => [.. Region.Edges.Select(edge => edge.Start.Address)];
}

/// <summary>A cluster check that can be selected on the command line.</summary>
/// <param name="Name">The value of --check.</param>
/// <param name="RunAsync">Starts the processes that the check needs, runs the check and stops them.</param>
internal sealed record Check(
    string Name, string Description, Func<RegionOptions, CancellationToken, Task<Verdict>> RunAsync)
{
    /// <summary>Creates a check that runs against one region on the loopback interface.</summary>
    /// <param name="demands">Adjusts the region's options to what the check requires.</param>
    private Check(
        string name, string description, Func<RegionOptions, RegionOptions> demands,
        Func<CheckContext, CancellationToken, Task<Verdict>> run)
        : this(name, description, async (options, cancellationToken) =>
        {
            await using var region = await LocalRegion.StartAsync(demands(options), cancellationToken);
            return await run(
                new CheckContext(region, new Photos(options.Root), TimeProvider.System), cancellationToken);
        })
    {
    }

    public static IReadOnlyList<Check> All { get; } =
    [
        new("hosts", "Run an edge and a worker with an unread log, 1,024 descriptors and a proxy variable.",
            options => options with { Brokers = 1, Edges = 1, Workers = 1, StorageNodes = 1, HasLedger = true },
            HostsCheck.RunAsync),
        new("fleet", "Occupy 1,000 sleeping kernels through three edges, kill an edge, and measure CPU per request.",
            FleetCheck.Demand, (context, cancellationToken) => FleetCheck.RunAsync(context.Region, cancellationToken)),
        new("regions", "Cut off and then destroy one of two regions, and bill both. Requires root.",
            RegionsCheck.RunAsync),
        new("alerts", "Trigger nine Prometheus alerts, resolve them with the runbook and render the dashboards.",
            options => options with
            {
                Brokers = 1, Edges = 2, Kernels = 2, Management = 1,
                Faulty = true, SharedFiles = true, HasLedger = true,
            },
            AlertsCheck.RunAsync),
    ];
}
