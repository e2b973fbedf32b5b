using Millrace.Worker.Kernels;

namespace Millrace.Worker.Tests.Kernels;

public sealed class ConversionTimeTrackerTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Before = 7 * Second;
    private static readonly KernelLimits Allowed = new(20 * Second, 20 * Second, 120 * Second, MemoryBytes: 1);

    [Theory]
    [InlineData(1.0, 20, null)]
    [InlineData(1.0, 21, KernelTerminationCause.Deadline)]
    [InlineData(0.1, 119, null)]
    [InlineData(0.1, 121, KernelTerminationCause.Starved)]
    [InlineData(0.003, 119, null)]
    [InlineData(0.001, 19, null)]
    [InlineData(0.001, 21, KernelTerminationCause.Stalled)]
    [InlineData(0.0, 21, KernelTerminationCause.Stalled)]
    [InlineData(2.0, 11, KernelTerminationCause.Deadline)]
    public void CheckLimits_WithFractionOfCpu_CountsOnlyCpuTimeUsed(double share, int seconds, object? expected)
    {
        var time = CreateSampledTracker(share, seconds);

        Assert.Equal(expected, time.CheckLimits(Allowed));
    }

    [Fact]
    public void CheckLimits_AfterMachinePause_IgnoresPause()
    {
        var time = CreateSampledTracker(share: 0.5, seconds: 5);

        time.Sample(elapsed: 100 * Second, Before + (2.5 * Second));

        Assert.Null(time.CheckLimits(Allowed));
    }

    [Fact]
    public void CheckLimits_WhenKernelStallsMidway_MeasuresFromStartOfStall()
    {
        var time = CreateSampledTracker(share: 1, seconds: 15);

        for (var at = 15.0; at <= 34; at += 0.02) time.Sample(at * Second, Before + (15 * Second));
        Assert.Null(time.CheckLimits(Allowed));
        for (var at = 34.0; at <= 36; at += 0.02) time.Sample(at * Second, Before + (15 * Second));

        Assert.Equal(KernelTerminationCause.Stalled, time.CheckLimits(Allowed));
    }

    private static ConversionTimeTracker CreateSampledTracker(double share, int seconds)
    {
        var time = new ConversionTimeTracker(Before);
        for (var at = 0.0; at <= seconds; at += 0.02) time.Sample(at * Second, Before + (share * at * Second));
        return time;
    }
}
