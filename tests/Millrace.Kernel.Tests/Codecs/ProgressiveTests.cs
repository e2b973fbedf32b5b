using CsCheck;
using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Codec;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Codecs;

/// <summary>
/// Tests that transcoding a progressive JPEG to sequential either preserves every pixel exactly or returns null.
/// </summary>
public sealed class ProgressiveTests(Kernels kernels)
{
    private static readonly byte[] Photo = TestFiles.Photo("p15-greentock.jpg");

    private static readonly string[] Samplings = ["4:4:4", "4:2:2", "4:2:0", "4:4:0", "4:1:1", "3x1,1x1,1x1"];
    private static readonly ColorSpace[] Spaces = [ColorSpace.sRGB, ColorSpace.Gray, ColorSpace.CMYK];

    [Theory]
    [InlineData("p09-umang.jpg")]
    [InlineData("p15-greentock.jpg")]
    public void Rewrite_WithPhotograph_PreservesPixels(string name)
    {
        var source = TestFiles.Photo(name);

        AssertSame(source, SequentialTranscoder.Rewrite(source));
    }

    [Fact]
    public void Rewrite_WithAnySizeSamplingAndQuality_PreservesPixels() =>
        Gen.Select(
            Gen.Int[1, 70], Gen.Int[1, 70], Gen.Int[0, Samplings.Length - 1], Gen.Int[0, Spaces.Length - 1],
            Gen.Int[1, 100], Gen.Int[0, 2])
            .Sample(
                (width, height, sampling, space, quality, kind) =>
                {
                    var source = Encode(
                        Paint(width, height, kind), Samplings[sampling], Spaces[space], (uint)quality);

                    AssertSame(source, SequentialTranscoder.Rewrite(source));
                },
                iter: 600);

    [Theory]
    [InlineData("effort=0")]
    [InlineData("effort=3")]
    [InlineData("effort=9&trellis=true")]
    [InlineData("effort=9&trellis=true&quality=100")]
    [InlineData("effort=9&trellis=true&grayscale=true")]
    public async Task Rewrite_WithKernelOutput_PreservesPixels(string how)
    {
        var written = await kernels.ConvertAsync(Photo, "width=333&progressive=true&format=jpeg&" + how);

        AssertSame(written.Bytes, SequentialTranscoder.Rewrite(written.Bytes));
    }

    [Fact]
    public void Rewrite_WithCorruptedData_MatchesReferenceDecoder()
    {
        var random = new Random(20_261_201);
        var source = Encode(Raster.Noise(60, 44), "4:2:0", ColorSpace.sRGB, 70);
        var scans = source.AsSpan().IndexOf<byte>([0xFF, 0xDA]);
        var rewritten = 0;
        for (var i = 0; i < 3000; i++)
        {
            var damaged = source.ToArray();
            damaged[random.Next(scans, source.Length)] ^= (byte)(1 << random.Next(8));
            if (SequentialTranscoder.Rewrite(damaged) is not { } sequential) continue;

            rewritten++;
            AssertSame(damaged, sequential);
        }

        // Some bit flips only change a coefficient, and those files must still be transcoded.
        Assert.InRange(rewritten, 30, 2900);
    }

    [Fact]
    public async Task Convert_WhenTruncated_IsDamaged()
    {
        var outcome = await kernels.TryAsync(Photo[..(Photo.Length * 9 / 10)], "width=100");

        Assert.Equal(ConversionFailure.Damaged, outcome.Failure);
    }

    [Theory]
    [InlineData("width=100")]
    [InlineData("width=900")]
    [InlineData("crop=500,400,10,10&width=200")]
    [InlineData("metadata=keep&thumbnail=true&rotate=90")]
    public async Task Convert_AfterRewrite_ProducesSameOutput(string transform)
    {
        var expected = await kernels.ConvertAsync(SequentialTranscoder.Rewrite(Photo)!, transform);

        var result = await kernels.ConvertAsync(Photo, transform);

        Assert.Equal(expected.Bytes, result.Bytes);
    }

    private static Raster Paint(int width, int height, int kind) => kind switch
    {
        0 => Raster.Noise(width, height, (width * 100) + height),
        1 => Raster.Paint(width, height, (x, y) => new Color((byte)(x * 3), (byte)(y * 3), (byte)(x + y))),
        _ => Raster.Paint(width, height, (_, _) => new Color(200, 30, 90)),
    };

    private static byte[] Encode(Raster raster, string sampling, ColorSpace space, uint quality)
    {
        using var image = raster.ToMagick();
        image.ColorSpace = space;
        image.Quality = quality;
        image.Settings.Interlace = Interlace.Jpeg;
        image.Settings.SetDefine(MagickFormat.Jpeg, "sampling-factor", sampling);
        return image.ToByteArray(MagickFormat.Jpeg);
    }

    private static void AssertSame(byte[] progressive, byte[]? sequential)
    {
        Assert.NotNull(sequential);
        using var expected = new MagickImage(progressive);
        using var image = new MagickImage(sequential);
        Assert.Equal((Interlace.Jpeg, Interlace.NoInterlace), (expected.Interlace, image.Interlace));
        Assert.Equal(
            (expected.Width, expected.Height, expected.ColorSpace), (image.Width, image.Height, image.ColorSpace));
        using var pixels = expected.GetPixels();
        using var others = image.GetPixels();
        Assert.Equal(pixels.ToArray(), others.ToArray());
    }
}
