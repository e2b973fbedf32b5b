using Millrace.Imaging.Formats;
using Millrace.Worker.Pool;

namespace Millrace.Worker.Tests.Pool;

public sealed class KernelPoolOptionsTests
{
    private const long GiB = 1L << 30;

    [Fact]
    public void MemoryLimit_ByDefault_FitsLargestAllowedImage() => Assert.InRange(
        KernelPoolOptions.GetMemoryForLargestImage(new ImageLimits()),
        GiB,
        new KernelPoolOptions().GetKernelLimits(isLarge: true).MemoryBytes);

    [Theory]
    [InlineData(1, 1)]
    [InlineData(4, 1)]
    [InlineData(8, 2)]
    [InlineData(64, 8)]
    public void LargeResultsMax_FitsTotalMemory(int total, int places) => Assert.Equal(
        places, new KernelPoolOptions { Kernels = 8, TotalMemoryBytesMax = total * GiB }.LargeResultsMax);

    [Theory]
    [InlineData(3, 4, 1)]
    [InlineData(100, 4, 4)]
    [InlineData(100, 102, 12)]
    public void ConcurrentReplacements_GrowsWithPoolUpToStartLimit(int kernels, int starts, int expected) =>
        Assert.Equal(
            expected, new KernelPoolOptions { Kernels = kernels, ConcurrentStarts = starts }.ConcurrentReplacements);

    [Fact]
    public void MemoryLimit_OnSmallMachine_IsCappedAtTotalMemory()
    {
        var options = new KernelPoolOptions { TotalMemoryBytesMax = 3 * GiB / 2 };

        Assert.Equal(3 * GiB / 2, options.GetKernelLimits(isLarge: true).MemoryBytes);
        Assert.Equal(
            GiB / 2, (options with { TotalMemoryBytesMax = GiB / 2 }).GetKernelLimits(isLarge: false).MemoryBytes);
        Assert.InRange(new KernelPoolOptions().TotalMemoryBytesMax, GiB / 4, long.MaxValue);
    }

    [Theory]
    [InlineData(null, null, GiB, 3 * GiB)]
    [InlineData(2 * GiB, null, 2 * GiB, 2 * GiB)]
    [InlineData(GiB / 2, null, GiB / 2, GiB / 2)]
    [InlineData(GiB / 2, 2 * GiB, GiB / 2, 2 * GiB)]
    [InlineData(null, 5 * GiB, GiB, 5 * GiB)]
    [InlineData(2 * GiB, GiB, 2 * GiB, 2 * GiB)]
    public void MemoryLimit_UsesConfiguredValues(long? most, long? large, long usual, long forLarge)
    {
        var options = new KernelPoolOptions { LargeMemoryBytesMax = large, TotalMemoryBytesMax = 16 * GiB };
        if (most is { } set) options = options with { MemoryBytesMax = set };

        Assert.Equal(
            (usual, forLarge),
            (options.GetKernelLimits(isLarge: false).MemoryBytes, options.GetKernelLimits(isLarge: true).MemoryBytes));
    }
}
