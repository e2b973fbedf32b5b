using Millrace.Imaging.Conversions;
using Millrace.Imaging.Info;
using Millrace.Testing;
using Millrace.Worker.Pool;

namespace Millrace.Kernel.Tests.Planes;

/// <summary>
/// Tests that output is identical across instruction sets, so that workers with different processors return the same
/// ETags. In the engines suite, the production kernel is native code without AVX2, and the native test kernel uses
/// AVX2.
/// </summary>
[Trait("Suite", "engines")]
public sealed class InstructionSetTests(Kernels kernels)
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Convert_WithDifferentBuild_ProducesSameBytes(bool isManaged)
    {
        var path = isManaged ? TestFiles.ManagedFaultyKernel : TestFiles.FaultyKernel;
        await using var other = await RunningPool.StartAsync(new KernelPoolOptions { Kernels = 1, KernelPath = path });
        foreach (var photo in TestFiles.Photos.Select(TestFiles.Photo))
        {
            foreach (var transform in (string[])
                ["width=300", "width=701&quality=95", "width=90&format=png", "width=250&format=webp",
                    "crop=3,5,301,203&width=99&sharpen=1&padding=1&progressive=true"])
            {
                var outcome = await other.Pool.ConvertAsync(
                    TestKernel.Request(photo, transform), TestContext.Current.CancellationToken);

                using var image = outcome.Image;
                Assert.Equal((await kernels.ConvertAsync(photo, transform)).Bytes, image?.Bytes.ToArray());
            }
        }
    }

    // The positions are floats, so they show a difference in the last bit.
    [Fact]
    public async Task Inspect_WithDifferentBuild_FindsSameFaces()
    {
        var options = new KernelPoolOptions { Kernels = 1, KernelPath = TestFiles.FaultyKernel };
        await using var other = await RunningPool.StartAsync(options);
        var portrait = await kernels.ConvertAsync(Portraits.Svg(180, 120, (90, 60, 50)), "format=png");
        var info = new InfoRequest(InfoParts.Faces, 0, 0, 0);

        var outcome = await other.Pool.ConvertAsync(
            ConversionRequest.CreateInspection(portrait.Bytes, info), TestContext.Current.CancellationToken);

        using var found = outcome.Image;
        var expected = Assert.Single((await kernels.DescribeAsync(portrait.Bytes, info)).Faces!);
        Assert.Equal([expected], ImageMetadata.Read(found!.Bytes.Span)!.Faces);
    }
}
