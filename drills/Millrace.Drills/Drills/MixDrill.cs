using Millrace.Drills.Running;

namespace Millrace.Drills.Drills;

/// <summary>
/// A drill that injects random faults into all components, two at a time. The seed selects the faults.
/// </summary>
internal static class MixDrill
{
    private const int ConcurrentFaults = 2;
    private const double SecondsMin = 3;
    private const double RestMin = 2;
    private const double RestMax = 8;
    private static readonly TimeSpan LengthMin = TimeSpan.FromMinutes(2);

    public static IReadOnlyList<Drill> All { get; } =
    [
        new("mix", "Under random faults, two at a time for the duration of --minutes (minimum 2), no acknowledged work "
            + "is lost, no job has two outcomes, and all usage is billed exactly once.", ActAsync)
        {
            IsBilled = true,
            UsesMinutes = true,
            Limits = new()
            {
                GapMax = TimeSpan.FromSeconds(20),
                RecoveryMax = TimeSpan.FromSeconds(20),
                FailureRateMax = 0.02,
                IneffectiveFaultRateMax = 0.2,
            },
        },
    ];

    // If one loop fails to inject its fault, the other loops are canceled and heal their faults.
    private static async Task ActAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var length = context.Length < LengthMin ? LengthMin : context.Length;
        var start = context.Time.GetTimestamp();
        var parts = new FaultPicker();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var nemeses = Enumerable.Range(0, ConcurrentFaults)
            .Select(
                _ => InjectFaultsAsync(context, new Random(context.Random.Next()), parts, IsOver, stop.Token)).ToList();
        try
        {
            await await Task.WhenAny(nemeses);
        }
        catch
        {
            await stop.CancelAsync();
            throw;
        }
        finally
        {
            await Task.WhenAll(nemeses);
        }

        bool IsOver() => context.Time.GetElapsedTime(start) >= length;
    }

    private static async Task InjectFaultsAsync(
        DrillContext context, Random random, FaultPicker parts, Func<bool> isOver, CancellationToken cancellationToken)
    {
        while (!isOver())
        {
            var kind = parts.Take(MixedFaults.All, random);
            try
            {
                var seconds = Between(random, SecondsMin, kind.SecondsMax);
                await context.InjectAsync(kind.Create(context, random), seconds, cancellationToken);
            }
            finally
            {
                parts.Release(kind.Part);
            }
            await context.WaitAsync(Between(random, RestMin, RestMax), cancellationToken);
        }
    }

    private static double Between(Random random, double least, double most) =>
        least + ((most - least) * random.NextDouble());
}
