using System.Collections.Immutable;
using Millrace.Cluster.Checks.Fleet;
using Millrace.Cluster.Checks.Regions;
using Millrace.Region.Load;
using Millrace.Region.Running;

namespace Millrace.Cluster.Checks;

/// <summary>The environment in which a check runs.</summary>
/// <param name="Region">A region that has started completely.</param>
/// <param name="Photos">The images to convert.</param>
internal sealed record CheckContext(RunningRegion Region, Photos Photos, TimeProvider Time)
{
    /// <summary>
    /// Names of the edges that receive no requests. Immutable, because the load generator reads it concurrently.
    /// </summary>
    public ImmutableHashSet<string> Withdrawn { get; set; } = [];

    public IReadOnlyList<Uri> EdgeAddresses =>
        [.. Region.Edges.Where(edge => !Withdrawn.Contains(edge.Name)).Select(edge => edge.Start.Address)];
}

/// <summary>A cluster check that can be selected on the command line.</summary>
/// <param name="Name">The value of --check.</param>
/// <param name="RunAsync">Starts the processes that the check needs, runs the check and stops them.</param>
internal sealed record Check(
    string Name, string Description, Func<RegionOptions, CancellationToken, Task<Verdict>> RunAsync)
{
    /// <summary>Number of management replicas.</summary>
    public const int Replicas = 2;

    private const int StorageNodes = 3;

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
        new("queue", "Stop a broker, a worker and an edge during 2,000 conversions, then send poison images.",
            options => options with { Faulty = true, TracesTickets = true }, QueueCheck.RunAsync),
        new("failover", "Kill and then pause the queue leader at 100 requests per second.",
            options => options, FailoverCheck.RunAsync),
        new("jobs", "Kill a broker, a worker and a storage node during 5,000 durable jobs with webhooks.",
            options => options with { StorageNodes = StorageNodes }, JobsCheck.RunAsync),
        new("identity", "Kill PostgreSQL and management at 20 requests per second, then create and revoke keys.",
            options => options with { Management = Replicas }, IdentityCheck.RunAsync),
        new("billing", "Kill edges, workers and the ledger under load from 50 tenants, then bill the month.",
            options => options with { Management = 1, StorageNodes = StorageNodes, HasLedger = true },
            BillingCheck.RunAsync),
        new("hosts", "Run an edge and a worker with an unread log, 1,024 descriptors and a proxy variable.",
            options => options with { Brokers = 1, Edges = 1, Workers = 1, StorageNodes = 1, HasLedger = true },
            HostsCheck.RunAsync),
        new("fleet", "Occupy 1,000 sleeping kernels through three edges, kill an edge, and measure CPU per request.",
            FleetCheck.Demand, (context, cancellationToken) => FleetCheck.RunAsync(context.Region, cancellationToken)),
        new("regions", "Cut off and then destroy one of two regions, and bill both. Requires root.",
            RegionsCheck.RunAsync),
        new("alerts", "Trigger five Prometheus alerts, resolve them with the runbook and render the dashboards.",
            options => options with
            {
                Brokers = 1, Edges = 2, Kernels = 2, Management = 1,
                Faulty = true, SharedFiles = true, HasLedger = true,
            },
            AlertsCheck.RunAsync),
    ];
}
