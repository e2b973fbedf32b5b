using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Tests.KernelProtocol;

/// <summary>Tests which transforms of a job can share one decode.</summary>
public sealed class SharedDecodeTests
{
    private static readonly ImageHeader Photo = new(ImageFormat.Jpeg, 4000, 3000, 1);

    public static TheoryData<string, string[], int[]> Jobs() => new()
    {
        { "same size in several formats", ["width=400&format=webp", "width=400", "width=400&format=avif"], [1, 2] },
        { "very different sizes need separate decodes", ["width=200", "width=800", "width=2000"], [] },
        { "only similar sizes share a decode", ["width=300", "width=1500", "width=400"], [2] },
        {
            "all sizes share a search for faces",
            ["width=200&height=200&fit=cover&gravity=face", "width=200", "width=1500&blur-faces=5"], [2]
        },
        { "the number of results per decode is limited", [.. Enumerable.Repeat("width=100", 9)], [1, 2, 3] },
        { "a crop needs the full-size image", ["width=100", "width=100&crop=9,9,500,500"], [] },
        { "a watermark needs a second image", ["width=100", "width=100&watermark=upload"], [] },
        { "a large image is not kept in memory", ["width=3000", "width=3000"], [] },
        { "an invalid transform is skipped", ["width=100", "width=none", "width=100"], [2] },
    };

    [Theory]
    [MemberData(nameof(Jobs))]
    public void FindCompatible_WithJpeg_ReturnsTransformsWithSameDecode(string why, string[] transforms, int[] with)
    {
        Assert.True(with.SequenceEqual(SharedDecode.FindCompatible(Photo, Parsed(transforms), 0)), why);
    }

    [Theory]
    [InlineData(ImageFormat.Png, 4000, 1, true)]
    [InlineData(ImageFormat.Avif, 4000, 1, true)]
    [InlineData(ImageFormat.Avif, 8000, 1, false)]
    [InlineData(ImageFormat.Webp, 4000, 1, false)]
    [InlineData(ImageFormat.Gif, 400, 1, false)]
    [InlineData(ImageFormat.Png, 400, 2, false)]
    public void FindCompatible_WithOtherFormats_SharesOnlyFullSizeStillDecodes(
        ImageFormat format, int width, int frames, bool isShared)
    {
        var source = new ImageHeader(format, width, 3000, frames);

        Assert.Equal(isShared, SharedDecode.FindCompatible(source, Parsed(["width=100", "width=900"]), 0).Count == 1);
    }

    [Fact]
    public void FindCompatible_WhenImageMayBeRotated_CountsPixelsOfLargerResult()
    {
        var wide = new ImageHeader(ImageFormat.Jpeg, 12_000, 4_000, 1);

        Assert.Empty(SharedDecode.FindCompatible(wide, Parsed(["width=2000", "width=2000&format=webp"]), 0));
    }

    [Fact]
    public void FindCompatible_WithSeveralTransforms_FitsInOneFrame()
    {
        var left = Parsed([.. Enumerable.Range(0, 4).Select(number => $"width={100 + number}")]);
        var text = string.Join(KernelFrames.TransformSeparator, left.AsEnumerable());

        Assert.Equal([1, 2, 3], SharedDecode.FindCompatible(Photo, left, 0));
        Assert.InRange(text.Length, 1, KernelFrames.TextBytesMax);
    }

    private static Transform?[] Parsed(IEnumerable<string> transforms) =>
        [.. transforms.Select(text => TransformParser.Parse(text).Value?.Transform)];
}
