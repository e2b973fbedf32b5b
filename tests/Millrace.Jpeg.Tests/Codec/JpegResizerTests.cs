using System.Buffers.Binary;
using CsCheck;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Tests;
using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Codec;

namespace Millrace.Jpeg.Tests.Codec;

/// <summary>
/// Tests which files the resizer accepts and how it applies orientation. Image quality is covered by the kernel tests.
/// </summary>
public sealed class JpegResizerTests
{
    private static readonly byte[][] Seeds =
        [.. Corpus.FuzzSeeds("jpeg").SelectMany(seed => new[] { seed, SequentialTranscoder.Rewrite(seed) ?? seed })];

    private static readonly byte[] Photo = Corpus.Read("p16-fossa.jpg");
    private static readonly byte[] Small = Shrink(Photo, 48)!;

    public static TheoryData<string> Photographs() =>
        [.. Corpus.Names.Where(name => name.EndsWith(".jpg", StringComparison.Ordinal) && !name.Contains('/'))];

    [Theory]
    [MemberData(nameof(Photographs))]
    public void ToJpeg_WithPhotograph_HasRequestedWidth(string name)
    {
        var resized = Shrink(Corpus.Read(name), 120);

        Assert.NotNull(resized);
        var header = HeaderProbe.Read(resized).Value;
        Assert.Equal((ImageFormat.Jpeg, 120, false), (header!.Format, header.Width, header.Progressive));
    }

    [Fact]
    public void ToJpeg_WhenTruncated_ReturnsNull()
    {
        for (var length = 0; length < Small.Length; length++) Assert.Null(Shrink(Small[..length], 20));
    }

    [Fact]
    public void ToJpeg_WithExtraBytesAfterScan_ReturnsNull() =>
        Assert.Null(Shrink([.. Small.AsSpan(0, Small.Length - 2), 0x55, 0x55, 0xFF, 0xD9], 20));

    [Fact]
    public void ToJpeg_WithMarkerInsideScan_ReturnsNull()
    {
        byte[] restarting = [.. Small.AsSpan(0, Small.Length - 9), 0xFF, 0xD0, .. Small.AsSpan(Small.Length - 9)];

        Assert.Null(Shrink(restarting, 20));
    }

    [Fact]
    public void Open_WhenLibjpegWouldWarnOrFail_ReturnsNull()
    {
        var frame = Small.AsSpan().IndexOf<byte>([0xFF, 0xC0]);
        var scan = Small.AsSpan().IndexOf<byte>([0xFF, 0xDA]);

        Assert.NotNull(JpegResizer.Open(Small));
        Assert.NotNull(JpegResizer.Open(WithJfifVersion(1)));
        Assert.Null(JpegResizer.Open(WithJfifVersion(2)));
        Assert.Null(JpegResizer.Open(With((frame + 16, 2), (scan + 9, 2))));
        Assert.Null(JpegResizer.Open(With((frame + 7, 0xFF), (frame + 8, 0xFF))));
    }

    [Fact]
    public void ToJpeg_WithMutatedBytes_ReturnsImageOrNull() =>
        Gen.Select(Gen.Int[0, Seeds.Length], Gen.Select(Gen.Int[0, 4000], Gen.Byte).Array[1, 4]).Sample(
            (seed, changes) =>
            {
                var source = (seed == Seeds.Length ? Small : Seeds[seed]).ToArray();
                foreach (var (at, value) in changes) source[at % source.Length] = value;
                if (HeaderProbe.Read(source).Value is not { PixelsPerFrame: < 1_000_000 }) return;

                if (Shrink(source, 9) is { } resized) Assert.Equal(9, HeaderProbe.Read(resized).Value?.Width);
            },
            iter: 20_000);

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(6)]
    [InlineData(7)]
    [InlineData(8)]
    public void ToPixels_WithExifOrientation_AppliesOrientation(int orientation)
    {
        var upright = Pixels(Photo, 64, 36, out _);

        var (width, height) = orientation < 5 ? (64, 36) : (36, 64);
        var turned = Pixels(Oriented(Photo, orientation), width, height, out var picture);

        Assert.Equal(orientation < 5, picture.Width > picture.Height);
        for (var y = 0; y < height; y++)
        {
            for (var x = 0; x < width; x++)
            {
                var (storedX, storedY) = GetStoredPosition(orientation, x, y);
                AssertAlike(upright.AsSpan(((storedY * 64) + storedX) * 3, 3), turned.AsSpan(((y * width) + x) * 3, 3));
            }
        }
    }

    [Fact]
    public void ToPixels_WithCrop_MatchesRegionOfFullImage()
    {
        var whole = Pixels(Photo, 64, 36, out var picture);

        var part = picture.ToPixels(new ScalePlan(64, 36, 21, 11, 21, 11), (13, 7));

        for (var y = 0; y < 11; y++)
        {
            AssertAlike(whole.AsSpan((((y + 7) * 64) + 13) * 3, 21 * 3), part.AsSpan(y * 21 * 3, 21 * 3));
        }
    }

    [Theory]
    [InlineData(64, 36)]
    [InlineData(33, 19)]
    [InlineData(1, 1)]
    [InlineData(1, 8)]
    [InlineData(9, 1)]
    public void ToPixels_WithSubsampledChroma_PreservesLuma(int width, int height)
    {
        var all = Pixels(Photo, width, height, out var picture);

        var halved = picture.ToPixels(new ScalePlan(width, height, width, height, width, height), (0, 0), true)!;

        Assert.Equal(all.Length, halved.Length);
        var compared = 0;
        for (var i = 0; i < all.Length; i += 3)
        {
            var one = all.AsSpan(i, 3);
            var other = halved.AsSpan(i, 3);
            if (one.ContainsAny<byte>(0, 255) || other.ContainsAny<byte>(0, 255)) continue;
            Assert.InRange(Luma(one) - Luma(other), -2, 2);
            compared++;
        }
        Assert.True(compared > 0, "No pixels were compared, because all were clipped.");
        for (var color = 0; color < 3; color++) Assert.InRange(Mean(all, color) - Mean(halved, color), -8, 8);
    }

    [Theory]
    [InlineData(100)]
    [InlineData(300)]
    [InlineData(700)]
    [InlineData(1500)]
    public void ToPixels_WithProgressiveJpeg_MatchesSequentialJpeg(int width)
    {
        var progressive = Corpus.Read("p15-greentock.jpg");

        var pixels = Pixels(progressive, width, width * 3 / 4, out _);

        Assert.NotNull(pixels);
        Assert.True(
            pixels.SequenceEqual(Pixels(SequentialTranscoder.Rewrite(progressive)!, width, width * 3 / 4, out _)));
    }

    [Fact]
    public void ToPixels_WhenScalingWouldBufferAllRows_ReturnsNull()
    {
        var large = Shrink(Photo, 3200)!;

        Assert.NotNull(Pixels(large, 3000, 200, out _));
        Assert.Null(Pixels(large, 3000, 2, out _));
    }

    private static double Mean(byte[] pixels, int color) =>
        pixels.Where((_, i) => i % 3 == color).Average(sample => (double)sample);

    private static double Luma(ReadOnlySpan<byte> pixel) =>
        (0.299 * pixel[0]) + (0.587 * pixel[1]) + (0.114 * pixel[2]);

    // Allows a small difference, because summing in a different order changes the rounding.
    private static void AssertAlike(ReadOnlySpan<byte> expected, ReadOnlySpan<byte> found)
    {
        for (var i = 0; i < expected.Length; i++) Assert.InRange(found[i] - expected[i], -3, 3);
    }

    // Maps an output pixel to its position in the stored 64 × 36 image, for the given EXIF orientation.
    private static (int X, int Y) GetStoredPosition(int orientation, int x, int y) => orientation switch
    {
        2 => (63 - x, y),
        3 => (63 - x, 35 - y),
        4 => (x, 35 - y),
        5 => (y, x),
        6 => (y, 35 - x),
        7 => (63 - y, 35 - x),
        _ => (63 - y, x),
    };

    private static byte[] Pixels(byte[] source, int width, int height, out JpegResizer picture)
    {
        picture = JpegResizer.Open(source)!;
        Assert.NotNull(picture);
        return picture.ToPixels(new ScalePlan(width, height, width, height, width, height), (0, 0))!;
    }

    private static byte[] WithJfifVersion(byte version) =>
        [0xFF, 0xD8, 0xFF, 0xE0, 0, 16, .. "JFIF\0"u8, version, 1, 0, 0, 1, 0, 1, 0, 0, .. Small.AsSpan(2)];

    private static byte[] With(params (int At, byte Value)[] changes)
    {
        var changed = Small.ToArray();
        foreach (var (at, value) in changes) changed[at] = value;
        return changed;
    }

    private static byte[]? Shrink(byte[] source, int width)
    {
        if (JpegResizer.Open(source) is not { } picture) return null;
        var plan = Geometry.PlanScale(new Transform { Width = width, Enlarge = true }, picture.Width, picture.Height);
        using var planes = picture.Resize(new(plan, (0, 0), Sampling: 2));
        return planes is null ? null : PlanesEncoder.Encode(planes, quality: 80, optimised: true);
    }

    private static byte[] Oriented(byte[] source, int orientation)
    {
        byte[] exif =
        [
            .. "Exif\0\0MM\0*"u8, 0, 0, 0, 8, 0, 1,
            0x01, 0x12, 0, 3, 0, 0, 0, 1, 0, (byte)orientation, 0, 0, 0, 0, 0, 0,
        ];
        var length = new byte[2];
        BinaryPrimitives.WriteUInt16BigEndian(length, (ushort)(exif.Length + 2));
        return [0xFF, 0xD8, 0xFF, 0xE1, .. length, .. exif, .. source.AsSpan(2)];
    }
}
