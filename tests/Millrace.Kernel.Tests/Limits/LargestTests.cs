using Millrace.Imaging.Conversions;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Limits;

/// <summary>
/// Tests the largest requests that the default limits allow. None may crash the kernel or be reported as damaged.
/// </summary>
[Trait("Length", "long")]
public sealed class LargestTests(Kernels kernels)
{
    private const string Largest = "width=8650&height=5770&fit=fill&enlarge=true";
    private static readonly byte[] Photo = TestFiles.Photo("p16-fossa.jpg");

    [Theory]
    [InlineData("format=avif")]
    [InlineData("format=avif&lossless=true")]
    public async Task Output_AtPixelLimit_Succeeds(string format)
    {
        var result = await kernels.ConvertAsync(Photo, $"{Largest}&{format}");

        Assert.Equal((8650, 5770), (result.Width, result.Height));
    }

    // These transforms need random access to more pixels than libvips keeps in memory by default.
    [Theory]
    [InlineData("jpeg", "crop=5000,4000&width=100")]
    [InlineData("webp", "format=jpeg")]
    public async Task Source_AtPixelLimit_IsFullyDecoded(string format, string transform)
    {
        var source = await kernels.ConvertAsync(Photo, $"{Largest}&format={format}");

        var result = await kernels.ConvertAsync(source.Bytes, transform);

        Assert.True(result.Width is 100 or 8650);
    }

    [Theory]
    [InlineData(16_320, 12_240, "width=300", 300, 225)]
    [InlineData(16_320, 12_240, "crop=1000,1000&width=100", 100, 100)]
    [InlineData(8160, 6144, "", 8160, 6144)]
    [InlineData(16_382, 3932, "format=png", 16_382, 3932)]
    [InlineData(1080, 20_000, "format=png", 1080, 20_000)]
    public async Task PhoneImages_AreWithinLimits(int width, int height, string transform, int made, int high)
    {
        var result = await kernels.ConvertAsync(FlatJpeg.Create(width, height), transform);

        Assert.Equal((made, high), (result.Width, result.Height));
    }

    // The dimensions of a photograph from a 50-megapixel phone camera.
    [Fact]
    public async Task PhoneImages_RoundTripThroughHeic()
    {
        var there = await kernels.ConvertAsync(FlatJpeg.Create(8160, 6144), "format=heic");

        var back = await kernels.ConvertAsync(there.Bytes, "width=300&format=jpeg");

        Assert.Equal((8160, 6144, 300, 226), (there.Width, there.Height, back.Width, back.Height));
    }

    [Fact]
    public async Task Output_ExceedingFormatLimit_IsRejectedWithFormatName()
    {
        var outcome = await kernels.TryAsync(FlatJpeg.Create(1080, 20_000), "format=webp");

        Assert.Equal(ConversionFailure.OutputTooLarge, outcome.Failure);
        Assert.Contains("The limit for WebP is 16383 pixels per side", outcome.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Output_ExceedingMemoryLimit_IsRejectedBeforeAllocation()
    {
        var outcome = await kernels.TryAsync(
            Photo, "width=10000&height=7400&fit=fill&enlarge=true&format=avif&lossless=true");

        Assert.Equal(ConversionFailure.OutputTooLarge, outcome.Failure);
        Assert.Contains("MB of memory", outcome.Reason, StringComparison.Ordinal);
    }
}
