using Millrace.Imaging.Conversions;
using Millrace.Kernel.Tests.Pictures;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Limits;

/// <summary>
/// Requests as large as the service allows by default: none may cost its kernel's life, or be called damaged.
/// </summary>
public sealed class LargestTests(Kernels kernels)
{
    private const string Largest = "width=8650&height=5770&fit=fill&enlarge=true";
    private static readonly byte[] Photo = TestFiles.Photo("p16-fossa.jpg");

    [Theory]
    [InlineData("format=avif")]
    [InlineData("format=avif&lossless=true")]
    public async Task Result_OfAsManyPixelsAsAllowed_IsMade(string format)
    {
        var result = await kernels.ConvertAsync(Photo, $"{Largest}&{format}");

        Assert.Equal((8650, 5770), (result.Width, result.Height));
    }

    // Read in any order, its pixels are more than libvips keeps in memory by itself.
    [Theory]
    [InlineData("jpeg", "crop=5000,4000&width=100")]
    [InlineData("webp", "format=jpeg")]
    public async Task Source_OfAsManyPixelsAsAllowed_IsDecodedWhole(string format, string transform)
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
    public async Task PhonesPictures_AreNotTooLarge(int width, int height, string transform, int made, int high)
    {
        var result = await kernels.ConvertAsync(FlatJpeg.Of(width, height), transform);

        Assert.Equal((made, high), (result.Width, result.Height));
    }

    // As phones of 50 million pixels save them.
    [Fact]
    public async Task PhonesPictures_AreWrittenAndReadAsHeic()
    {
        var there = await kernels.ConvertAsync(FlatJpeg.Of(8160, 6144), "format=heic");

        var back = await kernels.ConvertAsync(there.Bytes, "width=300&format=jpeg");

        Assert.Equal((8160, 6144, 300, 226), (there.Width, there.Height, back.Width, back.Height));
    }

    [Fact]
    public async Task Side_ThatTheFormatDoesNotHold_IsRefusedWithItsName()
    {
        var outcome = await kernels.TryAsync(FlatJpeg.Of(1080, 20_000), "format=webp");

        Assert.Equal(ConversionFailure.OutputTooLarge, outcome.Failure);
        Assert.Contains("16383 a side as WebP", outcome.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Memory_ThatAResultWouldNeed_IsRefusedBeforeItIsTaken()
    {
        var outcome = await kernels.TryAsync(
            Photo, "width=10000&height=7400&fit=fill&enlarge=true&format=avif&lossless=true");

        Assert.Equal(ConversionFailure.OutputTooLarge, outcome.Failure);
        Assert.Contains("GB of memory", outcome.Reason, StringComparison.Ordinal);
    }
}
