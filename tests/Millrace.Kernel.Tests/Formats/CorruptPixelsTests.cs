using Millrace.Imaging.Conversions;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Formats;

/// <summary>A file of the right length whose pixel data cannot be decoded is damaged, not unsupported.</summary>
public sealed class CorruptPixelsTests(Kernels kernels)
{
    [Theory]
    [InlineData("format=avif")]
    [InlineData("format=jxl")]
    [InlineData("format=jxl&lossless=true")]
    [Trait("Suite", "engines")]
    public async Task CorruptFile_IsDamaged(string format)
    {
        using var image = (await kernels.TryAsync(TestFiles.Photo("p2x-kodak23.jpg"), "width=300&" + format)).Image!;
        var source = image.Bytes.ToArray();
        new Random(1).NextBytes(source.AsSpan(source.Length / 2, 400));

        var outcome = await kernels.TryAsync(source, "format=png");

        Assert.Equal(ConversionFailure.Damaged, outcome.Failure);
    }
}
