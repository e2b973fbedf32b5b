using Millrace.Drills.Checkers;
using Millrace.Drills.Faults;
using Millrace.Drills.History;
using Millrace.Drills.Hosts;
using Millrace.Drills.Loading;

namespace Millrace.Drills.Running;

/// <summary>The region, load and history that a running drill works with.</summary>
internal sealed class DrillContext
{
    public required DrillRegion Region { get; init; }

    /// <summary>The load balancer that clients use, or null if they connect directly.</summary>
    public HaProxy? Balancer { get; init; }

    public required FaultInjector Faults { get; init; }

    public required HistoryRecorder History { get; init; }

    public required Conversions Conversions { get; init; }

    public required DurableJobs Jobs { get; init; }

    public required OriginalUploads Uploads { get; init; }

    public required ImageUrlRequests ImageUrls { get; init; }

    /// <summary>The tenants that generate the background load.</summary>
    public required IReadOnlyList<Caller> Callers { get; init; }

    /// <summary>Selects the targets of faults.</summary>
    public required Random Random { get; init; }

    public required TimeProvider Time { get; init; }

    /// <summary>The duration, for a drill that uses --minutes.</summary>
    public required TimeSpan Length { get; init; }

    /// <summary>The value of --jobs.</summary>
    public required int JobCount { get; init; }

    /// <summary>The factor that fits the drill's rates to the region's capacity. It is at most 1.</summary>
    public required double LoadScale { get; init; }

    /// <summary>The current rate of conversions.</summary>
    public double ConversionsPerSecond { get; set; }

    /// <summary>The current rate of durable job submissions.</summary>
    public double JobsPerSecond { get; set; }

    /// <summary>Measurements that the drill records for its own checks.</summary>
    public Dictionary<string, double> Measurements { get; } = [];

    /// <summary>Command output and other text that the drill records for its own checks.</summary>
    public Dictionary<string, string> Outputs { get; } = [];

    /// <summary>The results of the checks that the drill has made while it ran.</summary>
    public List<CheckResult> Results { get; } = [];

    /// <summary>Records the result of a check that does not need the complete history.</summary>
    public void Expect(string name, bool holds, string text) => Results.Add(CheckResult.Expect(name, holds, text));

    /// <summary>Waits while the load continues.</summary>
    public Task WaitAsync(double seconds, CancellationToken cancellationToken) =>
        Task.Delay(TimeSpan.FromSeconds(seconds), Time, cancellationToken);

    /// <summary>Waits, and returns false instead of throwing if the wait is canceled.</summary>
    public async Task<bool> TryWaitAsync(double seconds, CancellationToken stop)
    {
        await WaitAsync(seconds, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !stop.IsCancellationRequested;
    }

    /// <summary>Injects a fault for the given number of seconds and then heals it.</summary>
    public Task InjectAsync(IFault fault, double seconds, CancellationToken cancellationToken) =>
        Faults.InjectAsync(fault, TimeSpan.FromSeconds(seconds), cancellationToken);
}
