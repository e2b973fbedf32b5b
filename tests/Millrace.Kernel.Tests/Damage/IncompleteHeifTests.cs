using System.Buffers.Binary;
using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Kernel.Tests.Samples;
using Millrace.Kernel.Tests.Video;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Damage;

/// <summary>libheif reports no error for an undecodable tile of an AVIF, or for an incomplete HEVC picture.</summary>
[Trait("Suite", "engines")]
public sealed class IncompleteHeifTests(Kernels kernels, VideoKernels withFFmpeg) : IClassFixture<VideoKernels>
{
    private static readonly Raster Photo = Raster.From(TestFiles.Photo("p2x-kodak5.jpg")).Crop(200, 100, 256, 192);

    // The alpha channel has the first tiles of the file.
    [Theory]
    [InlineData("-y 420", false)]
    [InlineData("-y 400 -d 10", false)]
    [InlineData("-y 444", true)]
    public async Task AvifGrid_WithUndecodableTile_IsDamaged(string options, bool hasAlpha)
    {
        var image = Photo.Crop(0, 0, 256, 192);
        for (var i = 0; hasAlpha && i < image.Rgba.Length; i += 4) image.Rgba[i + 3] = image.Rgba[i];
        var intact = Encoders.Avif([image], options + " -g 2x3");
        var damaged = intact.ToArray();
        // Each tile starts with a temporal delimiter and a sequence header.
        byte[] start = [0x12, 0, 0x0A];
        var second = damaged.AsSpan().IndexOf(start) + 1;
        damaged.AsSpan(second + damaged.AsSpan(second).IndexOf(start), 16).Fill(byte.MaxValue);

        await AssertVerdictAsync(Verdicts.Accepted, intact);
        await AssertVerdictAsync(Verdicts.Damaged, damaged);
        await AssertKeptAsync(damaged);
    }

    // dav1d before 1.4 decodes most of these files to noise, whereas libvips leaves the tile blank.
    [Theory]
    [InlineData(30)]
    [InlineData(55)]
    [InlineData(80)]
    public async Task AvifGrid_WithNoiseInATile_IsDamaged(int percent)
    {
        var avif = Encoders.Avif([Photo], "--min 5 --max 10 -y 420 -g 2x1");
        new Random(percent).NextBytes(avif.AsSpan(avif.Length * percent / 100, 400));

        await AssertVerdictAsync(Verdicts.Damaged, avif);
    }

    [Theory]
    [InlineData(12)]
    [InlineData(300)]
    [InlineData(4000)]
    public async Task Avif_WithZeroedEnd_IsDamaged(int zeros)
    {
        var avif = Encoders.Avif([Photo], "--min 15 --max 20 -y 420");
        avif.AsSpan(^zeros).Clear();

        await AssertVerdictAsync(Verdicts.Damaged, avif);
    }

    [Fact]
    public async Task Avif_WithFlippedBit_HasOneVerdict()
    {
        var avif = Encoders.Avif([Photo], "--min 15 --max 20 -y 420");

        await AssertAgreementAsync(avif, file => kernels.TryAsync(file, "width=40&format=jpeg"));
    }

    // dav1d alone would accept an undefined level, and padding bits that are not zero.
    [Theory]
    [InlineData("")]
    [InlineData(" --tilecolslog2 1 --tilerowslog2 1")]
    public async Task Avif_WithFlippedBitInItsHeaders_HasOneVerdict(string tiles)
    {
        var avif = Encoders.Avif([Photo.Crop(0, 0, 128, 128)], "--min 15 --max 20 -y 420" + tiles);
        var start = avif.AsSpan().IndexOf("mdat"u8) + 4;
        for (var bit = 0; bit < 8 * 30; bit++)
        {
            var damaged = avif.ToArray();
            damaged[start + (bit / 8)] ^= (byte)(1 << (bit % 8));

            var expected = Verdicts.Describe(await kernels.TryAsync(damaged, "width=40&format=png"));

            var found = Verdicts.Describe(await kernels.TryAsync(damaged, "width=40&format=jpeg"));
            Assert.Equal((bit, expected), (bit, found));
        }
    }

    [Fact]
    public async Task AnimatedAvif_WithFlippedBit_IsDamaged()
    {
        var avif = Encoders.Avif([Photo.Crop(0, 0, 96, 64), Photo.Crop(150, 120, 96, 64)], "--min 15 --max 20 -y 420");

        foreach (var distance in (int[])[100, 200, 300, 400, 500, 600])
        {
            var damaged = avif.ToArray();
            damaged[^distance] ^= 0x10;

            Assert.Equal(ConversionFailure.Damaged, (await kernels.TryAsync(damaged, "format=webp")).Failure);
        }
    }

    [Fact]
    public async Task Heic_WithFlippedBit_HasOneVerdict_IfVideoIsEnabled()
    {
        var heic = Encoders.Heic(Photo.Encode(MagickFormat.Png24), "-q", "40");

        await AssertAgreementAsync(heic, file => withFFmpeg.TryAsync(file, "width=40&format=jpeg"));
    }

    [Theory]
    [InlineData(0x00, "-q 60")]
    [InlineData(0xFF, "-q 60")]
    [InlineData(0x00, "-q 60 -p x265:wpp=0")]
    [InlineData(0xFF, "-q 60 -p x265:wpp=0 -p chroma=444")]
    public async Task Heic_WhoseSliceDataEndsEarly_IsDamaged(byte filler, string options)
    {
        var heic = Encoders.Heic(Photo.Encode(MagickFormat.Png24), options.Split(' '));
        heic.AsSpan(heic.Length / 2).Fill(filler);

        await AssertVerdictAsync(Verdicts.Damaged, heic);
        await AssertKeptAsync(heic);
    }

    [Theory]
    [InlineData("-q 60")]
    [InlineData("-q 60 -p x265:wpp=0")]
    public async Task Heic_WithTruncatedSlice_IsDamaged(string options)
    {
        var heic = Encoders.Heic(Photo.Encode(MagickFormat.Png24), options.Split(' '));
        var (slice, filler) = (heic.AsSpan().IndexOf("mdat"u8) + 4, heic.Length * 4 / 5);
        // A unit of filler data takes the place of the slice's end, so that the container stays valid.
        BinaryPrimitives.WriteInt32BigEndian(heic.AsSpan(slice), filler - slice - sizeof(int));
        BinaryPrimitives.WriteInt32BigEndian(heic.AsSpan(filler), heic.Length - filler - sizeof(int));
        heic.AsSpan(filler + sizeof(int)).Fill(byte.MaxValue);
        (heic[filler + 4], heic[filler + 5], heic[^1]) = (0x4C, 0x01, 0x80);

        await AssertVerdictAsync(Verdicts.Damaged, heic);
        await AssertKeptAsync(heic);
    }

    // The slice of a lower picture is valid, and ends after the second row of blocks.
    [Theory]
    [InlineData(MagickFormat.Png24, "#406080")]
    [InlineData(MagickFormat.Png48, "#406080")]
    [InlineData(MagickFormat.Png, "black")]
    public async Task Heic_WithoutItsLastBlocks_IsDamaged(MagickFormat format, string color)
    {
        var heic = Encoders.Heic(Draw(color, 128, 192, format), "-q", "50", "-p", "x265:wpp=0");
        var lower = Encoders.Heic(Draw(color, 128, 128, format), "-q", "50", "-p", "x265:wpp=0");
        var slice = heic.AsSpan(heic.AsSpan().IndexOf("mdat"u8) + 4);
        slice.Fill(0x55);
        lower.AsSpan(lower.AsSpan().IndexOf("mdat"u8) + 4).CopyTo(slice);
        BinaryPrimitives.WriteInt32BigEndian(slice, slice.Length - sizeof(int));

        await AssertVerdictAsync(Verdicts.Damaged, heic);
        await AssertKeptAsync(heic);
    }

    // Black and transparent samples are zero, like those of a block that was never decoded.
    [Theory]
    [InlineData(MagickFormat.Png, "black", 128, 64)]
    [InlineData(MagickFormat.Png24, "black", 21, 5)]
    [InlineData(MagickFormat.Png48, "black", 71, 131)]
    [InlineData(MagickFormat.Png32, "transparent", 72, 72)]
    public async Task Heic_WithZeroSamples_IsAccepted(MagickFormat format, string color, uint width, uint height) =>
        await AssertVerdictAsync(Verdicts.Accepted, Encoders.Heic(Draw(color, width, height, format), "-q", "100"));

    private static byte[] Draw(string color, uint width, uint height, MagickFormat format)
    {
        using var image = new MagickImage(new MagickColor(color), width, height);
        image.Settings.SetDefine("png:bit-depth", format == MagickFormat.Png48 ? "16" : "8");
        return image.ToByteArray(format);
    }

    // Flips one bit of the coded data at a time. PNG output never takes the fast path.
    private async Task AssertAgreementAsync(byte[] file, Func<byte[], Task<ConversionOutcome>> convert)
    {
        const int Flips = 24;
        var (random, start, failures) = (new Random(8), file.AsSpan().IndexOf("mdat"u8) + 4, 0);
        for (var i = 0; i < Flips; i++)
        {
            var damaged = file.ToArray();
            damaged[random.Next(start, file.Length)] ^= (byte)(1 << random.Next(8));

            var expected = Verdicts.Describe(await kernels.TryAsync(damaged, "width=40&format=png"));

            Assert.Equal(expected, Verdicts.Describe(await convert(damaged)));
            if (expected != Verdicts.Accepted) failures++;
        }
        Assert.InRange(failures, 5, Flips);
    }

    private async Task AssertVerdictAsync(string expected, byte[] file)
    {
        Assert.All(await Verdicts.CollectAsync(kernels, file), verdict => Assert.Equal(expected, verdict.Value));
        Assert.Equal(expected, Verdicts.Describe(await withFFmpeg.TryAsync(file, "width=16&format=jpeg")));
    }

    private async Task AssertKeptAsync(byte[] file)
    {
        using var image = (await kernels.TryAsync(file, "width=70&format=jpeg&on-damage=keep")).Image;
        Assert.True(image?.IsDamaged);
    }
}
