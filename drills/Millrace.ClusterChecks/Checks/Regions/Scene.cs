namespace Millrace.ClusterChecks.Checks.Regions;

/// <summary>What all parts of the check share.</summary>
internal sealed record Scene(
    Installation Installation, Tenants Tenants, RegionalClient Client, Verdict Verdict, CancellationToken Cancellation)
{
    /// <summary>
    /// How long a change may take to reach an edge. It allows for a failed long poll and the longest retry delay.
    /// </summary>
    public static readonly TimeSpan PropagationLimit = TimeSpan.FromSeconds(20);

    // Slow enough that polling stays within the tenant's rate limit.
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Expects that a condition soon holds at every edge of the regions, and reports how soon.</summary>
    public async Task ExpectSoonAsync(IEnumerable<DataPlane> regions, string what, Func<Uri, Task<bool>> condition)
    {
        var start = TimeProvider.System.GetTimestamp();
        await Task.WhenAll(regions.Select(async region =>
        {
            var met = await Task.WhenAll(region.Edges.Select(edge => WaitUntilAsync(() => condition(edge))));
            Verdict.Expect(
                met.All(holds => holds),
                $"{region.Name}: {what} at {met.Count(holds => holds)} of {met.Length} edges after "
                + $"{TimeProvider.System.GetElapsedTime(start).TotalSeconds:0.0} s");
        }));
    }

    /// <summary>Returns whether a condition held within <see cref="PropagationLimit"/>.</summary>
    public async Task<bool> WaitUntilAsync(Func<Task<bool>> condition)
    {
        var start = TimeProvider.System.GetTimestamp();
        while (!await condition())
        {
            if (TimeProvider.System.GetElapsedTime(start) > PropagationLimit) return false;
            await DelayAsync(PollInterval);
        }
        return true;
    }

    public Task DelayAsync(TimeSpan time) => Task.Delay(time, TimeProvider.System, Cancellation);
}
