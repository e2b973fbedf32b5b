using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Info;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Formats;

[Trait("Suite", "engines")]
public sealed class AnimatedJxlTests(Kernels kernels)
{
    private const string Animated = "format=webp&lossless=true";

    private static readonly ExternalTool Cjxl = new("cjxl", "libjxl-tools");
    private static readonly Color[] Colors = [new(200, 60, 50), new(40, 170, 90), new(30, 70, 210)];

    // The options change the headers that the probe must skip to count the frames.
    [Theory]
    [InlineData("-d 0", 255)]
    [InlineData("-d 0 --container=1", 128)]
    [InlineData("-d 1", 128)]
    [InlineData("-d 1 --epf=3 --gaborish=0", 255)]
    [InlineData("-d 1 --progressive_ac --progressive_dc=1", 255)]
    [InlineData("-d 0.5 -m 1", 255)]
    public async Task Convert_KeepsEveryFrame(string options, byte alpha)
    {
        var jxl = Encoders.Jxl(CreatePng(alpha), options.Split(' '));

        var result = await kernels.ConvertAsync(jxl, "width=20&" + Animated);

        var frames = Raster.Frames(result.Bytes);
        Assert.Equal((3, 3), (HeaderProbe.Read(jxl).Value!.Frames, frames.Count));
        Assert.All(frames, (frame, i) => ColorAssert.Near(Colors[i] with { Alpha = alpha }, frame[10, 5], 8));
    }

    // The later frames cover only the square that changes, and the first has several groups of pixels.
    [Theory]
    [InlineData("0")]
    [InlineData("1")]
    public async Task Convert_WithPartialFrames_KeepsPicturesAndTiming(string distance)
    {
        using var gif = new MagickImageCollection(Colors.Select(color =>
            Raster.Paint(600, 300, (x, y) => x / 50 == 2 && y / 50 == 1 ? color : ColorAssert.White).ToMagick()));
        for (var i = 0; i < gif.Count; i++) gif[i].AnimationDelay = 5 + (20 * (uint)i);
        gif.Optimize();
        var jxl = Cjxl.Run(gif.ToByteArray(MagickFormat.Gif), "a.gif", "a.jxl", "-d", distance, "a.gif", "a.jxl");

        var result = await kernels.ConvertAsync(jxl, Animated);

        using var found = new MagickImageCollection(result.Bytes);
        Assert.Equal(
            [50, 250, 450], found.Select(frame => 1000.0 * frame.AnimationDelay / frame.AnimationTicksPerSecond));
        var frames = Raster.Frames(result.Bytes);
        Assert.All(frames, (frame, i) => ColorAssert.Near(Colors[i], frame[125, 75], 8));
        Assert.All(frames, frame => ColorAssert.Near(ColorAssert.White, frame[500, 200], 8));
    }

    [Fact]
    public async Task Convert_KeepsTheNumberOfPlays()
    {
        // cjxl ignores the number in its input.
        using var frames = new MagickImageCollection(
            Colors.Select(color => Raster.Paint(9, 9, (_, _) => color).ToMagick()));
        foreach (var frame in frames) (frame.AnimationDelay, frame.AnimationIterations) = (10, 4);
        var jxl = frames.ToByteArray(MagickFormat.Jxl);

        using var found = new MagickImageCollection((await kernels.ConvertAsync(jxl, Animated)).Bytes);

        Assert.Equal((3, 4u), (found.Count, found[0].AnimationIterations));
    }

    [Fact]
    public async Task Page_SelectsFrames()
    {
        var jxl = Encoders.Jxl(CreatePng(255));

        var stacked = await kernels.RasterAsync(jxl, "page=1&pages=2&format=png");
        var described = await kernels.DescribeAsync(jxl, new(InfoParts.Average, 0, 0, 0) { Page = 2 });

        ColorAssert.Near(Colors[2], (await kernels.RasterAsync(jxl, "page=2&format=jpeg"))[9, 9], 4);
        Assert.Equal((46, Colors[1], Colors[2]), (stacked.Height, stacked[9, 9], stacked[9, 32]));
        Assert.NotEqual((await kernels.DescribeAsync(jxl, new(InfoParts.Average, 0, 0, 0))).Average, described.Average);
        Assert.Equal(ConversionFailure.TransformImpossible, (await kernels.TryAsync(jxl, "page=3")).Failure);
    }

    [Theory]
    [InlineData(null, ImageFormat.Webp)]
    [InlineData(1, ImageFormat.Jpeg)]
    public void DefaultFormat_KeepsTheAnimation(int? framesMax, ImageFormat expected)
    {
        var (transform, header) = (new Transform { FramesMax = framesMax }, new ImageHeader(ImageFormat.Jxl, 9, 9, 3));

        Assert.Equal(expected, FormatNegotiation.GetDefault(transform, header));
        Assert.Equal(
            framesMax is null ? ImageFormat.Gif : expected,
            FormatNegotiation.KeepIfDisplayable(AcceptHeader.Parse("*/*"), transform, header));
    }

    [Fact]
    public async Task TruncatedFrames_AreDamaged()
    {
        var jxl = Encoders.Jxl(PngFile.Animated([Raster.Noise(8, 8, 1), Raster.Noise(8, 8, 2), Raster.Noise(8, 8, 3)]));

        for (var length = jxl.Length - 1; length > 20; length -= 23)
            Assert.Equal(ConversionFailure.Damaged, (await kernels.TryAsync(jxl[..length], Animated)).Failure);
    }

    [Fact]
    public async Task UncountableFrames_AreRejected_ButTheFirstIsConverted()
    {
        var jxl = Encoders.Jxl(CreatePng(255, TestIccProfiles.P3NamedSrgb()));

        foreach (var transform in (string[])[Animated, "page=1", "page=2"])
        {
            var outcome = await kernels.TryAsync(jxl, transform);

            Assert.Equal(ConversionFailure.UnsupportedFormat, outcome.Failure);
            Assert.Contains("ICC profile", outcome.Reason, StringComparison.Ordinal);
        }
        Assert.Equal(1, (await kernels.ConvertAsync(jxl, "animation=first&format=webp")).Frames);
    }

    [Fact]
    public async Task Info_OfFramesThatTheProbeCannotCount_HasTheirNumber()
    {
        using var gif = new MagickImageCollection(
            Colors.Select(color => Raster.Paint(600, 300, (_, _) => color).ToMagick()));
        foreach (var frame in gif) frame.AnimationDelay = 10;
        string[] reordering = ["-d", "1", "--group_order=1", "a.gif", "a.jxl"];
        byte[][] files =
        [
            Encoders.Jxl(CreatePng(255, TestIccProfiles.P3NamedSrgb())),
            Cjxl.Run(gif.ToByteArray(MagickFormat.Gif), "a.gif", "a.jxl", reordering),
        ];
        foreach (var jxl in files)
            Assert.Equal(3, (await kernels.DescribeAsync(jxl, new(InfoParts.Pages, 0, 0, 0))).Pages);
    }

    private static byte[] CreatePng(byte alpha, byte[]? profile = null) => PngFile.Animated(
        [.. Colors.Select(color => Raster.Paint(41, 23, (_, _) => color with { Alpha = alpha }))], profile: profile);
}
