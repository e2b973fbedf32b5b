using System.Globalization;
using Millrace.Engines;

namespace Millrace.ClusterChecks.Checks.Fleet;

/// <summary>Measures the fleet's resource use through Linux and RabbitMQ, without Millrace's own metrics.</summary>
internal sealed class FleetMeter(FleetRoles roles, RabbitCluster brokers)
{
    /// <summary>Measures for the given time.</summary>
    public async Task<FleetSample> MeasureAsync(TimeSpan duration, CancellationToken cancellationToken)
    {
        var channels = await CountOpenedChannelsAsync();
        var (cpu, start) = (ReadCpu(), Interval.Now);
        await Task.Delay(duration, TimeProvider.System, cancellationToken);
        var (used, window) = (ReadCpu().Since(cpu), new Interval(start, Interval.Now));
        return new FleetSample(window, used, await CountOpenedChannelsAsync() - channels, ReadFirstEdgeMemory());
    }

    private CpuUsage ReadCpu() => CpuUsage.Read(
        roles.Edges.Select(edge => edge.Id), roles.Workers.Select(worker => worker.Id),
        brokers.Nodes.Select(node => node.ProcessId));

    private long ReadFirstEdgeMemory() => Environment.SystemPageSize
        * long.Parse(File.ReadAllText($"/proc/{roles.Edges[0].Id}/statm").Split(' ')[1], CultureInfo.InvariantCulture);

    // The fourth column of this table is the counter that RabbitMQ exports as channel_created.
    private async Task<long> CountOpenedChannelsAsync()
    {
        var counts = await Task.WhenAll(brokers.Nodes.Select(
            node => node.EvaluateAsync("ets:lookup_element(connection_churn_metrics, node(), 4)")));
        return counts.Sum(count => long.Parse(count, CultureInfo.InvariantCulture));
    }
}

/// <summary>The resources that the fleet used in one period.</summary>
/// <param name="Channels">The number of AMQP channels that were opened.</param>
/// <param name="EdgeBytes">The resident memory of the first edge at the end of the period.</param>
internal sealed record FleetSample(Interval Window, CpuUsage Cpu, long Channels, long EdgeBytes)
{
    /// <summary>The cores that the check used or left idle. Other programs and the hypervisor took the rest.</summary>
    public double AvailableCores => (Cpu.Total + Cpu.Idle) / Window.Seconds;
}
