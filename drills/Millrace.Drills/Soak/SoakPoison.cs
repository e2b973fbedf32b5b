using Millrace.Drills.History;
using Millrace.Drills.Loading;
using Millrace.Drills.Running;
using Millrace.Harness.Watch;

namespace Millrace.Drills.Soak;

/// <summary>
/// Occasionally lets an ordinary tenant upload a new poison image until the service rejects it. Only one poison image
/// is in use at a time, so that lost kernels can be attributed to it.
/// </summary>
internal sealed class SoakPoison(DrillContext context, Random random)
{
    private const int FirstDelaySeconds = 10;
    private const int IntervalSeconds = 90;
    private const int BurstIntervalSeconds = 3;
    private const int BurstsMax = 20;

    // Each trigger of the test kernel, and the error code that must finally reject its image.
    private readonly ShuffledCycle<(string Trigger, string Code)> _kinds = new(
        [("crash", "quarantined"), ("memory", "quarantined"), ("spin", "quarantined"), ("hang", "image-held")],
        random);

    /// <param name="stop">Prevents further images. The current image is still sent until it is rejected.</param>
    public async Task RunAsync(CancellationToken stop)
    {
        var number = 0;
        for (var seconds = FirstDelaySeconds; await context.TryWaitAsync(seconds, stop); seconds = IntervalSeconds)
            await SendUntilRejectedAsync(number++);
    }

    private async Task SendUntilRejectedAsync(int number)
    {
        var (trigger, code) = _kinds.Next();
        // The transform is fixed, because an overrun is evidence only against one transform of an image.
        var image = new TestImage(
            $"{trigger}-{number}", context.Region.Photos.CreatePoisonImage(trigger, number), "width=100");
        var caller = context.Callers[number % context.Callers.Count];
        var before = KernelLosses.Count(context.Region.Region);
        for (var burst = 0; burst < BurstsMax; burst++)
        {
            var replies = await Task.WhenAll(Enumerable.Range(1, DrillRegion.Edges)
                .Select(_ => context.Conversions.ConvertAsync(caller, image, Operation.Poison)));
            await context.WaitAsync(BurstIntervalSeconds, CancellationToken.None);
            if (replies.All(reply => reply.Code == code)) break;
        }
        context.History.Append(new HistoryEntry
        {
            F = Operation.KernelLoss,
            Type = EntryType.Ok,
            Key = image.Name,
            Status = code,
            Units = KernelLosses.Count(context.Region.Region) - before,
        });
    }
}
