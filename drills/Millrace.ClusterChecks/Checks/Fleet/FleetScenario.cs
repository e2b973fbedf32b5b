using Millrace.Harness.Running;
using Millrace.Harness.Watch;

namespace Millrace.ClusterChecks.Checks.Fleet;

/// <summary>Drives the load through the phases of the fleet check and measures each phase.</summary>
internal sealed class FleetScenario(FleetRoles roles, FleetClient client, FleetMeter meter)
{
    /// <summary>A conversion time at which two cores can keep all kernels busy.</summary>
    public static readonly TimeSpan LongSleep = TimeSpan.FromSeconds(8);

    /// <summary>The conversion time of the design target. The kernels could then serve 10,000 requests/s.</summary>
    public static readonly TimeSpan ShortSleep = TimeSpan.FromMilliseconds(100);

    /// <summary>More clients than kernels, so that a request is always waiting.</summary>
    private const int SaturatingClients = FleetRoles.Kernels * 11 / 10;

    private const int LightClientsPerCore = 6;
    private const int WarmUpClientsPerCore = 75;
    private const int CpuBoundClientsPerCore = 100;

    /// <summary>An edge's cost per request falls with its concurrency, so calibration uses one edge's share.</summary>
    private const int CalibrationClientsPerCore = CpuBoundClientsPerCore / FleetRoles.EdgeCount;

    /// <summary>
    /// Two equal periods can differ by more than 20%, because the machine is shared and usage is shipped in bursts.
    /// Many short periods spread both effects over the calibration and the measured limit.
    /// </summary>
    private const int PlanRounds = 4;

    private static readonly TimeSpan ShortWindow = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan LongWindow = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan ShortSettle = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan WarmUpRamp = TimeSpan.FromSeconds(20);

    // After this time, every request that was sent before a change has ended.
    private static readonly TimeSpan LongSettle = LongSleep * 1.4;

    public async Task<FleetSamples> RunAsync(CancellationToken cancellationToken)
    {
        // One edge at a time: an early garbage collection must not wait for the threads of two other busy edges.
        foreach (var edge in roles.Edges) await WarmUpAsync(edge, cancellationToken);
        Console.Out.WriteLine("measuring CPU time per request");
        var light = await RunShortAsync(FleetRoles.EdgeCount, LightClientsPerCore, cancellationToken);
        // Requests cost much more CPU time at light load, so the plan gets its costs from a load test of one edge. The
        // order is symmetric, so that a drift in the machine's speed affects the plan and the measured limit equally.
        List<FleetSample> calibration = [], cpuBound = [];
        for (var round = 0; round < PlanRounds; round++)
        {
            calibration.Add(await RunShortAsync(1, CalibrationClientsPerCore, cancellationToken));
            cpuBound.Add(await RunShortAsync(FleetRoles.EdgeCount, CpuBoundClientsPerCore, cancellationToken));
            cpuBound.Add(await RunShortAsync(FleetRoles.EdgeCount, CpuBoundClientsPerCore, cancellationToken));
            calibration.Add(await RunShortAsync(1, CalibrationClientsPerCore, cancellationToken));
        }

        Console.Out.WriteLine("occupying all kernels through one edge, three edges, and two after a kill");
        UseEdges(1);
        await using var load = new FleetLoad(client, SaturatingClients, LongSleep, ramp: LongSleep);
        var oneEdge = await SettleAndMeasureAsync(LongSettle, LongWindow, cancellationToken);
        UseEdges(FleetRoles.EdgeCount);
        var steady = await SettleAndMeasureAsync(LongSettle, LongWindow, cancellationToken);
        var killedAt = Interval.Now;
        UseEdges(FleetRoles.EdgeCount - 1);
        await roles.Edges[^1].KillAsync();
        var afterKill = await SettleAndMeasureAsync(LongSettle, LongWindow, cancellationToken);
        await load.DrainAsync(cancellationToken);
        return new FleetSamples(light, calibration, cpuBound, oneEdge, steady, killedAt, afterKill);
    }

    private async Task WarmUpAsync(RoleProcess edge, CancellationToken cancellationToken)
    {
        Console.Out.WriteLine($"warming up {edge.Name}");
        client.Edges = [edge.Start.Address];
        var clients = Math.Min(WarmUpClientsPerCore * Environment.ProcessorCount, SaturatingClients);
        await using var load = new FleetLoad(client, clients, ShortSleep, ramp: WarmUpRamp);
        await Task.Delay(WarmUpRamp, TimeProvider.System, cancellationToken);
        // The monitor must see some compilation, and the workers can finish theirs before the second edge starts.
        RoleProcess[][] groups = edge == roles.Edges[0] ? [[edge], [.. roles.Workers]] : [[edge]];
        await Task.WhenAll(groups.Select(group => CompilerMonitor.WaitUntilFinishedAsync(group, cancellationToken)));
        await load.DrainAsync(cancellationToken);
    }

    private async Task<FleetSample> RunShortAsync(int edges, int clientsPerCore, CancellationToken cancellationToken)
    {
        UseEdges(edges);
        var clients = Math.Min(clientsPerCore * Environment.ProcessorCount, SaturatingClients);
        await using var load = new FleetLoad(client, clients, ShortSleep, ramp: ShortSettle / 2);
        var sample = await SettleAndMeasureAsync(ShortSettle, ShortWindow, cancellationToken);
        await load.DrainAsync(cancellationToken);
        return sample;
    }

    private async Task<FleetSample> SettleAndMeasureAsync(
        TimeSpan settle, TimeSpan window, CancellationToken cancellationToken)
    {
        await Task.Delay(settle, TimeProvider.System, cancellationToken);
        return await meter.MeasureAsync(window, cancellationToken);
    }

    private void UseEdges(int count) => client.Edges = [.. roles.Edges.Take(count).Select(edge => edge.Start.Address)];
}

/// <summary>The measurements of all phases.</summary>
/// <param name="Light">Short conversions from a few clients.</param>
/// <param name="Calibration">Short conversions through the first edge.</param>
/// <param name="CpuBound">Short conversions through all edges, as many as the processors allow.</param>
/// <param name="OneEdge">Long conversions through the first edge.</param>
/// <param name="Steady">Long conversions through all edges.</param>
/// <param name="KilledAt">The time just before the last edge was killed.</param>
/// <param name="AfterKill">Long conversions through the remaining edges.</param>
internal sealed record FleetSamples(
    FleetSample Light, IReadOnlyList<FleetSample> Calibration, IReadOnlyList<FleetSample> CpuBound, FleetSample OneEdge,
    FleetSample Steady, double KilledAt, FleetSample AfterKill);
