using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Tests.KernelProtocol;

/// <summary>Which results of a job are made of one decode.</summary>
public sealed class SharedDecodeTests
{
    private static readonly ImageHeader Photo = new(ImageFormat.Jpeg, 4000, 3000, 1);

    public static TheoryData<string, string[], int[]> Jobs() => new()
    {
        { "one size for whichever browser", ["width=400&format=webp", "width=400", "width=400&format=avif"], [1, 2] },
        { "sizes of a page need three decodes", ["width=200", "width=800", "width=2000"], [] },
        { "near ones need one, others between them not", ["width=300", "width=1500", "width=400"], [2] },
        { "no more than one kernel is to be held for", [.. Enumerable.Repeat("width=100", 9)], [1, 2, 3] },
        { "a crop is found in the whole image", ["width=100", "width=100&crop=9,9,500,500"], [] },
        { "a watermark is another image", ["width=100", "width=100&watermark=upload"], [] },
        { "a large result is not kept", ["width=3000", "width=3000"], [] },
        { "what cannot be read is made by nobody", ["width=100", "width=none", "width=100"], [2] },
    };

    [Theory]
    [MemberData(nameof(Jobs))]
    public void With_OfAPhotograph_AreThoseOfTheSameDecode(string why, string[] transforms, int[] with)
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
    public void With_OfOtherFormats_OnlyWherePixelsAreWhatLibvipsStartsFrom(
        ImageFormat format, int width, int frames, bool isShared)
    {
        var source = new ImageHeader(format, width, 3000, frames);

        Assert.Equal(isShared, SharedDecode.FindCompatible(source, Parsed(["width=100", "width=900"]), 0).Count == 1);
    }

    [Fact]
    public void With_OfAPhotographThatMayStandOnItsSide_CountsThePixelsOfThat()
    {
        var wide = new ImageHeader(ImageFormat.Jpeg, 12_000, 4_000, 1);

        Assert.Empty(SharedDecode.FindCompatible(wide, Parsed(["width=2000", "width=2000&format=webp"]), 0));
    }

    [Fact]
    public void With_OfLongTransforms_FitsOneFrame()
    {
        var left = Parsed([.. Enumerable.Range(0, 4).Select(number => $"width={100 + number}")]);
        var text = string.Join(KernelFrames.TransformSeparator, left.AsEnumerable());

        Assert.Equal([1, 2, 3], SharedDecode.FindCompatible(Photo, left, 0));
        Assert.InRange(text.Length, 1, KernelFrames.TextBytesMax);
    }

    private static Transform?[] Parsed(IEnumerable<string> transforms) =>
        [.. transforms.Select(text => TransformParser.Parse(text).Transform)];
}
