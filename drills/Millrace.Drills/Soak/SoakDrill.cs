using Millrace.Drills.Checkers;
using Millrace.Drills.History;
using Millrace.Drills.Running;

namespace Millrace.Drills.Soak;

/// <summary>A drill that measures the availability of the packaged product under routine faults.</summary>
internal static class SoakDrill
{
    private static readonly TimeSpan DefaultLength = TimeSpan.FromMinutes(20);

    public static IReadOnlyList<Drill> All { get; } =
    [
        new("soak", "With the packaged settings and proxy, and one fault every 20 seconds for 20 minutes, at least "
            + "99.9% of harmless requests succeed without client retries, none gets 422, every poison image is "
            + "contained, and all usage is billed exactly once.", ActAsync)
        {
            HasPackagedSettings = true,
            HasBalancer = true,
            WantsWebhooks = true,
            IsBilled = true,
            UsesMinutes = true,
            Load = SoakLoad.Plan,
            Limits = new()
            {
                GapMax = TimeSpan.FromSeconds(20),
                FailureRateMax = SoakChecker.FailureRateMax,
            },
            Checks = static (context, facts) =>
            [
                SoakChecker.CheckVolume(facts, GetLength(context)),
                SoakChecker.CheckAvailability(facts, context.History.StartedAt),
                SoakChecker.CheckHarmless(facts),
                SoakChecker.CheckPoison(facts, DrillRegion.Edges + 1),
                SameImageChecker.Check(facts, Operation.Convert),
                WebhookChecker.Check(facts),
            ],
        },
    ];

    private static TimeSpan GetLength(DrillContext context) => context.Length > TimeSpan.Zero
        ? SoakFaults.Interval * Math.Ceiling(context.Length / SoakFaults.Interval)
        : DefaultLength;

    // Each activity has its own random numbers, so that its sequence does not depend on the timing of the others.
    private static async Task ActAsync(DrillContext context, CancellationToken cancellationToken)
    {
        await using var sources = await SoakLoad.StartSourcesAsync(context, cancellationToken);
        var faults = new SoakFaults(context, new Random(context.Random.Next()));
        var load = new SoakLoad(context, sources.Ports[0], new Random(context.Random.Next()));
        var poison = new SoakPoison(context, new Random(context.Random.Next()));
        await BackgroundActivity.RunAsync(
            load.RunAsync,
            () => BackgroundActivity.RunAsync(
                poison.RunAsync, () => faults.RunAsync(GetLength(context), cancellationToken), cancellationToken),
            cancellationToken);
    }
}
