using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Damage;

[Trait("Suite", "engines")]
public sealed class AbandonedMemoryTests
{
    // Each failure abandons rows that were decoded, and the file is too small to make the garbage collector run.
    [Fact]
    public async Task DamagedImages_DoNotMakeTheKernelGrow()
    {
        using var image = new MagickImage("gradient:red-blue", 6000, 300);
        var png = image.ToByteArray(MagickFormat.Png24);
        var request = TestKernel.Request(png[..(png.Length * 2 / 3)], "width=300&format=png");
        await using var kernel = await TestKernel.StartAsync(
            TestFiles.ProductionKernel, TestContext.Current.CancellationToken, faults: null);

        List<long> sizes = [];
        for (var i = 0; i < 70; i++)
        {
            Assert.Equal(ConversionFailure.Damaged, (await kernel.ConvertAsync(request)).Outcome?.Failure);
            sizes.Add(kernel.ResidentBytes);
        }

        Assert.InRange(sizes.Max(), sizes[2], sizes[2] + (24 << 20));
    }
}
