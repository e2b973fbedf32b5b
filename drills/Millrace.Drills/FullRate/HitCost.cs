using Millrace.Drills.Checkers;
using Millrace.Harness.Running;
using static System.FormattableString;

namespace Millrace.Drills.FullRate;

/// <summary>Measures the cost of a cache hit on one warm edge that is kept busy, without other work.</summary>
internal sealed class HitCost(ImageClient client, RateMeter meter, RoleProcess edge, TimeProvider time)
{
    private const int Clients = 16;

    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(20);

    /// <param name="tenants">The number of tenants, which all send equally many requests.</param>
    /// <exception cref="InvalidOperationException">An image was not served.</exception>
    public async Task<CheckResult[]> MeasureAsync(int tenants, CancellationToken cancellationToken)
    {
        // The edge first compiles its code, and fills its memory cache.
        await RequestAsync(tenants);
        var stored = await meter.CountStoreRequestsAsync([edge], cancellationToken);
        var before = RateMeter.GetCpuSeconds([edge.Id]);
        var hits = await RequestAsync(tenants);
        var microseconds = (RateMeter.GetCpuSeconds([edge.Id]) - before) * 1e6 / hits;
        var requests = await meter.CountStoreRequestsAsync([edge], cancellationToken) - stored;
        var text = Invariant($"{microseconds:0} µs, at {hits / Duration.TotalSeconds:N0} requests per second");
        var cost = new CheckResult(Invariant($"a hit among {tenants:N0} tenants"), CheckState.Measured, text, []);
        return [cost, RateChecks.CheckStoreRequests(requests, hits)];
    }

    private async Task<int> RequestAsync(int tenants)
    {
        var start = time.GetTimestamp();
        return (await Task.WhenAll(Enumerable.Range(0, Clients).Select(RunClientAsync))).Sum();

        async Task<int> RunClientAsync(int seed)
        {
            var (random, count) = (new Random(seed), 0);
            for (; time.GetElapsedTime(start) < Duration; count++)
            {
                if (await client.GetAsync(edge, random.Next(tenants)) is { Error: { } error })
                    throw new InvalidOperationException($"{edge.Name} answers a cached image with: {error}");
            }
            return count;
        }
    }
}
