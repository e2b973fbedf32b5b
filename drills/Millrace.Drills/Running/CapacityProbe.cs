using Millrace.Drills.Checkers;
using Millrace.Drills.Loading;
using Millrace.Harness.Load;

namespace Millrace.Drills.Running;

/// <summary>Measures how many of a drill's conversions a region can serve per second.</summary>
internal static class CapacityProbe
{
    private const int Tenants = 4;
    private static readonly int Clients = Math.Min(8 * Environment.ProcessorCount, 64);
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(5);

    /// <summary>Saturates the region from separate tenants, whose requests are not part of the history.</summary>
    /// <exception cref="InvalidOperationException">No request succeeded.</exception>
    public static async Task<MeasuredLoad> MeasureAsync(
        DrillRegion region, IReadOnlyList<TestImage> images, LoadPlan plan, TimeProvider time,
        CancellationToken cancellationToken)
    {
        var callers = await region.CreateCallersAsync("capacity", Tenants, cancellationToken);
        using var client = new ApiClient(() => region.EdgeAddresses);
        using var stop = new CancellationTokenSource(Duration, time);
        var (start, succeeded, failure) = (time.GetTimestamp(), 0, default(Reply));
        await new ClosedLoop(Clients, time).RunAsync(int.MaxValue, ConvertAsync, stop.Token);
        if (succeeded == 0)
            throw new InvalidOperationException($"No request succeeded before the drill: {failure} {failure?.Detail}");
        return new MeasuredLoad(
            succeeded / time.GetElapsedTime(start).TotalSeconds, Clients,
            plan.ConversionsPerSecond + plan.JobsPerSecond);

        async Task ConvertAsync(int number)
        {
            var image = images[number % images.Count];
            var reply = await client.ConvertAsync(
                callers[number % callers.Count].Key, image.Bytes, image.Query, cancellationToken);
            if (reply.Status == 200) Interlocked.Increment(ref succeeded);
            else failure = reply;
        }
    }
}
