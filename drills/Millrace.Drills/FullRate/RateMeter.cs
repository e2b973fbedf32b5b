using Millrace.Engines;
using Millrace.Engines.Seaweed;
using Millrace.Harness.Running;
using Millrace.Harness.Watch;

namespace Millrace.Drills.FullRate;

/// <summary>What the region has used until some time.</summary>
/// <param name="CpuSeconds">The CPU time of each kind of process.</param>
internal sealed record RateReading(IReadOnlyDictionary<string, double> CpuSeconds, double StoreRequests);

/// <summary>Reads the CPU time, the memory and the metrics of a region's processes.</summary>
internal sealed class RateMeter(RunningRegion region, SeaweedServer store, TimeProvider time) : IDisposable
{
    private const double TicksPerSecond = 100;

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    /// <summary>Takes a reading. All processes must be running.</summary>
    public async Task<RateReading> ReadAsync(CancellationToken cancellationToken)
    {
        var cpu = new Dictionary<string, double>
        {
            ["edges"] = GetCpuSeconds(region.Edges.Select(edge => edge.Id)),
            ["worker and kernels"] = GetCpuSeconds(region.Workers.Select(worker => worker.Id)),
            ["management and billing"] = GetCpuSeconds([region.Management!.Replicas[0].Id, region.Billing!.Id]),
            ["RabbitMQ"] = GetCpuSeconds(region.Brokers.Nodes.Select(node => node.ProcessId)),
            ["SeaweedFS"] = GetCpuSeconds([store.ProcessId]),
            ["ledger"] = GetCpuSeconds([region.Ledger!.Server.ProcessId]),
            ["load generator"] = Environment.CpuUsage.TotalTime.TotalSeconds,
        };
        return new(cpu, await CountStoreRequestsAsync(region.Edges, cancellationToken));
    }

    public Task<double> CountStoreRequestsAsync(IEnumerable<RoleProcess> edges, CancellationToken cancellationToken) =>
        SumAsync(edges, "millrace_storage_duration_seconds_count", "", cancellationToken);

    /// <summary>Adds up a metric of some processes.</summary>
    /// <param name="label">A text that the labels of a sample must contain.</param>
    public Task<double> SumAsync(
        IEnumerable<RoleProcess> roles, string name, string label, CancellationToken cancellationToken) =>
        new Metrics(_http).SumAsync(
            roles.Select(role => role.Start.Address), name,
            labels => labels.Contains(label, StringComparison.Ordinal), cancellationToken);

    public async Task SampleMemoryAsync(RateTimeline timeline, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), time);
        for (var second = 0; second < timeline.EdgeMegabytes.Length; second++)
        {
            timeline.EdgeMegabytes[second] = region.Edges.Max(edge => ProcessTree.GetResidentBytes(edge.Id)) / 1e6;
            await timer.WaitForNextTickAsync(cancellationToken);
        }
    }

    public void Dispose() => _http.Dispose();

    public static double GetCpuSeconds(IEnumerable<int> processes) =>
        processes.SelectMany(ProcessTree.SelfAndDescendants).Sum(ProcessTree.GetCpuTicks) / TicksPerSecond;
}
