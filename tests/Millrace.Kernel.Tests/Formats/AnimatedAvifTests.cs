using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Formats;

[Trait("Suite", "engines")]
public sealed class AnimatedAvifTests(Kernels kernels)
{
    private static readonly Color[] Colors = [new(200, 60, 50), new(40, 170, 90), new(30, 70, 210)];

    [Theory]
    [InlineData("--yuv 420 --range limited", 255)]
    [InlineData("--yuv 422 --depth 10 --cicp 1/13/1", 255)]
    [InlineData("--yuv 444 --depth 12 --cicp 1/13/9", 128)]
    [InlineData("--yuv 444 --cicp 1/13/0 --premultiply", 128)]
    public async Task Convert_KeepsEveryFrame(string options, byte alpha)
    {
        var avif = Create(options, alpha);

        var frames = Raster.Frames((await kernels.ConvertAsync(avif, "width=20&format=webp&lossless=true")).Bytes);

        Assert.Equal((3, 3), (HeaderProbe.Read(avif).Value!.Frames, frames.Count));
        Assert.All(frames, (frame, i) => ColorAssert.Near(Colors[i] with { Alpha = alpha }, frame[19, 5], 4));
    }

    [Theory]
    [InlineData("format=gif&frames=2", 2)]
    [InlineData("format=jpeg", 1)]
    public async Task Convert_ReturnsTheRequestedFrames(string query, int frames) =>
        Assert.Equal(frames, (await kernels.ConvertAsync(Create("--yuv 444", 255), query)).Frames);

    [Theory]
    [InlineData("--irot 1")]
    [InlineData("--crop 4,2,30,20 --irot 3 --imir 1")]
    public async Task Convert_WithGeometry_AppliesItToEveryFrame(string options)
    {
        Raster[] stored =
            [.. Colors.Select(color => Raster.Paint(40, 24, (x, y) => x < 12 && y < 8 ? ColorAssert.White : color))];

        var result = await kernels.ConvertAsync(
            Encoders.Avif(stored, "--yuv 444 " + options), "format=webp&lossless=true");

        var frames = Raster.Frames(result.Bytes);
        Assert.Equal(stored.Length, frames.Count);
        foreach (var (frame, original) in frames.Zip(stored))
        {
            var still = await kernels.RasterAsync(Encoders.Avif([original], "--yuv 444 " + options), "format=png");
            ImageComparison.AssertMatches(still, frame, Tolerance.Rounding);
        }
    }

    [Fact]
    public async Task Convert_WithTruncatedFrames_ReportsDamage() => Assert.Equal(
        ConversionFailure.Damaged, (await kernels.TryAsync(Create("--yuv 420", 255)[..^9], "format=webp")).Failure);

    private static byte[] Create(string options, byte alpha) => Encoders.Avif(
        [.. Colors.Select(color => Raster.Paint(41, 23, (_, _) => color with { Alpha = alpha }))], options);
}
