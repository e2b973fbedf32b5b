using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Limits;

/// <summary>Tests limits that are lower than the size of the kernel's warm-up images.</summary>
public sealed class LowLimitTests
{
    [Fact]
    public async Task Kernel_StartsAndEnforcesLimits()
    {
        await using var kernel = await LimitedKernel.StartAsync(
            new ImageLimits { BytesMax = 300, PixelsMax = 256, OutputSideMax = 8, OutputPixelsMax = 64 });
        var source = FlatJpeg.Create(16, 16);

        using var small = (await kernel.ConvertAsync(TestKernel.Request(source, "width=8"))).Outcome?.Image;
        var large = await kernel.ConvertAsync(TestKernel.Request(source, "width=9"));

        Assert.Equal((8, ConversionFailure.OutputTooLarge), (small?.Width, large.Outcome?.Failure));
    }
}
