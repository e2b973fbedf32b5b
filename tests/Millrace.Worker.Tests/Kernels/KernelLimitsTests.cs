using Millrace.Worker.Kernels;

namespace Millrace.Worker.Tests.Kernels;

public sealed class KernelLimitsTests
{
    [Theory]
    [InlineData(20, 1024, 125)]
    [InlineData(20, 512, 62.5)]
    [InlineData(20, -1, 0)]
    [InlineData(1, 1024, 10)]
    [InlineData(600, 8192, 250)]
    public void GetCheckDelay_ShrinksWithTheNearestLimit(int seconds, long freeMegabytes, double expectedMs)
    {
        var time = TimeSpan.FromSeconds(seconds);
        var limits = new KernelLimits(time, time, time, MemoryBytes: 16L << 30);

        Assert.Equal(expectedMs, limits.GetCheckDelay(limits.MemoryBytes - (freeMegabytes << 20)).TotalMilliseconds);
    }
}
