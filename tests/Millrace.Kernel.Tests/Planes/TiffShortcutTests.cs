using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats.Tiff;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Planes;

/// <summary>Tests that Millrace's own TIFF reader leaves to libtiff whatever it does not understand.</summary>
public sealed class TiffShortcutTests(Kernels kernels)
{
    private const int Side = 40;
    private const int Rgb = 2;
    private const int PackBits = 32773;

    private static readonly Raster Picture = Raster.Noise(Side, Side);
    private static readonly byte[] Samples = [.. Picture.Rgba.Where((_, i) => i % 4 < 3)];

    // PackBits data without runs is longer than its pixels.
    private static readonly byte[] Packed =
        [.. Samples.Chunk(3 * Side).SelectMany(row => row.Prepend((byte)(row.Length - 1)))];

    [Fact]
    public Task CompressionAsLong_IsApplied() => AssertPictureAsync(Page(Packed).WithLongs(259, PackBits).ToArray());

    [Fact]
    public Task FillOrder_IsApplied() =>
        AssertPictureAsync(Page([.. Samples.Select(ReverseBits)]).With(266, 2).ToArray());

    [Fact]
    public Task RepeatedTag_HasItsFirstValue()
    {
        var file = Page(Packed).With(259, PackBits).With(260, 1).ToArray();
        file[file.AsSpan().LastIndexOf<byte>([4, 1, 3, 0, 1, 0, 0, 0])] = 3;
        return AssertPictureAsync(file);
    }

    [Fact]
    public async Task PhotometricAsLong_IsApplied()
    {
        var source = TiffFile.Plain(Rgb, [111, 88, 191]).WithLongs(262, 6).WithLongs(530, 1, 1).ToArray();

        ColorAssert.Near(new(200, 80, 40), (await kernels.RasterAsync(source, "format=png"))[20, 20], 2);
    }

    [Fact]
    public async Task UnsupportedCompressionAsLong_IsNamedInError()
    {
        var outcome = await kernels.TryAsync(Page(Samples).WithLongs(259, 50000).ToArray(), "width=20&format=jpeg");

        Assert.Equal(ConversionFailure.UnsupportedFormat, outcome.Failure);
        Assert.Contains("Zstandard", outcome.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(258, new[] { 8, 8, 16 })]
    [InlineData(259, new[] { 1, 5 })]
    [InlineData(284, new[] { 3 })]
    [InlineData(338, new[] { 1 })]
    [InlineData(339, new[] { 2, 2, 2 })]
    [InlineData(400, new[] { 1 })]
    [InlineData(32997, new[] { 2 })]
    public void Read_WithATagThatItDoesNotUnderstand_Declines(ushort tag, int[] values) =>
        Assert.Null(TiffStrips.Read(Page(Samples).With(tag, values).ToArray(), Side, samples: 3));

    [Fact]
    public void Read_WithMetadataAndDefaultValues_Accepts()
    {
        var page = Page(Samples).With(266, 1).With(274, 6).With(305, "Editor\0"u8).With(339, 1, 1, 1).With(34377, 1);

        Assert.NotNull(TiffStrips.Read(page.ToArray(), Side, samples: 3));
    }

    private static TiffFile Page(byte[] data) => new(Side, Side, 3, 8, Rgb, data);

    private static byte ReverseBits(byte value) =>
        (byte)Enumerable.Range(0, 8).Sum(bit => ((value >> bit) & 1) << (7 - bit));

    private async Task AssertPictureAsync(byte[] source)
    {
        const string transform = "width=20&format=jpeg";
        var expected = await kernels.ConvertAsync(Page(Samples).ToArray(), transform);

        var found = await kernels.ConvertAsync(source, transform);

        Assert.True(expected.Route.ScalesPlanes);
        Assert.Equal(expected.Bytes, found.Bytes);
    }
}
