using Millrace.Drills.Running;

namespace Millrace.Drills.Drills;

/// <summary>
/// A drill that injects random faults into all components, two at a time. The seed selects the faults.
/// </summary>
internal static class MixDrill
{
    private const int AtOnce = 2;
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
            IsAsLongAsTold = true,
            Limits = new()
            {
                GapMax = TimeSpan.FromSeconds(20),
                RecoveryMax = TimeSpan.FromSeconds(20),
                FailedShareMax = 0.02,
                TracelessShareMax = 0.2,
            },
        },
    ];

    // If one loop fails to inject its fault, the other loops are canceled and heal their faults.
    private static async Task ActAsync(Scene context, CancellationToken cancellationToken)
    {
        var length = context.Length < LengthMin ? LengthMin : context.Length;
        var start = context.Time.GetTimestamp();
        var parts = new FreeParts();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var nemeses = Enumerable.Range(0, AtOnce)
            .Select(_ => HarmAsync(context, new Random(context.Random.Next()), parts, IsOver, stop.Token)).ToList();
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

    private static async Task HarmAsync(
        Scene context, Random random, FreeParts parts, Func<bool> isOver, CancellationToken cancellationToken)
    {
        while (!isOver())
        {
            var kind = parts.Take(MixedFaults.All, random);
            try
            {
                var seconds = Between(random, SecondsMin, kind.SecondsMax);
                await context.DoAsync(kind.Make(context, random), seconds, cancellationToken);
            }
            finally
            {
                parts.GiveBack(kind.Part);
            }
            await context.PassAsync(Between(random, RestMin, RestMax), cancellationToken);
        }
    }

    private static double Between(Random random, double least, double most) =>
        least + ((most - least) * random.NextDouble());
}
