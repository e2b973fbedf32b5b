using Millrace.Drills.Checkers;
using Millrace.Drills.Loading;
using Millrace.Harness.Bills;

namespace Millrace.Drills.Running;

/// <summary>Defines a drill: the guarantee, the faults that test it and the limits that it must meet.</summary>
/// <param name="Name">The name on the command line.</param>
/// <param name="Promise">The guarantee, as published in the manual.</param>
/// <param name="ActAsync">Injects the faults while the load runs.</param>
internal sealed record Drill(string Name, string Promise, Func<DrillContext, CancellationToken, Task> ActAsync)
{
    /// <summary>The background load.</summary>
    public LoadPlan Load { get; init; } = new();

    /// <summary>
    /// Whether the drill needs a multi-node object store. That store handles only about 100 requests per second on one
    /// machine, so other drills store objects as files.
    /// </summary>
    public bool WantsStoreNodes { get; init; }

    /// <summary>Whether jobs send webhooks. Such drills run in a separate region with two webhook senders.</summary>
    public bool WantsWebhooks { get; init; }

    /// <summary>Whether the drill needs a second management replica.</summary>
    public bool WantsTwoReplicas { get; init; }

    /// <summary>Whether the drill runs in its own region, with the packaged settings and without a warm-up.</summary>
    public bool HasPackagedSettings { get; init; }

    /// <summary>Whether clients connect through HAProxy, which checks the edges' readiness.</summary>
    public bool HasBalancer { get; init; }

    /// <summary>
    /// Whether to run billing at the end and check J3 and J6. Edges and workers are stopped first, which takes about 30
    /// seconds.
    /// </summary>
    public bool IsBilled { get; init; }

    /// <summary>An additional warm-up, which ends before the history starts.</summary>
    public Func<DrillRegion, CancellationToken, Task>? WarmUpAsync { get; init; }

    /// <summary>An optional operator action that runs before billing.</summary>
    public Func<DrillContext, BillingRunner, CancellationToken, Task>? BeforeBillAsync { get; init; }

    /// <summary>An optional operator action that runs after the current month has been billed twice.</summary>
    public Func<DrillContext, BillingRunner, CancellationToken, Task>? AfterBillAsync { get; init; }

    /// <summary>Whether the drill runs for the remaining time of --minutes.</summary>
    public bool UsesMinutes { get; init; }

    public DrillLimits Limits { get; init; } = new();

    /// <summary>Drill-specific checks of the history.</summary>
    public Func<DrillContext, HistoryIndex, IEnumerable<CheckResult>> Checks { get; init; } = static (_, _) => [];
}
