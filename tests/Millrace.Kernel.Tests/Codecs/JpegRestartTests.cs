using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Jpeg.Codec;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Codecs;

/// <summary>Tests JPEG files with stray bytes before their restart markers.</summary>
public sealed class JpegRestartTests(Kernels kernels)
{
    private static readonly byte[] Stray = [7, 0xFF, 0, .. new byte[12], 0x55];

    [Theory]
    [InlineData(MagickFormat.Jpeg, "2x2", 1)]
    [InlineData(MagickFormat.Jpeg, "1x1", 4)]
    [InlineData(MagickFormat.Pjpeg, "2x2", 3)]
    [InlineData(MagickFormat.Pjpeg, "2x1", 1)]
    public async Task StrayBytes_AreRemovedExactly(MagickFormat format, string sampling, int interval)
    {
        var plain = Encode(format, sampling, interval);
        var source = InsertStrayBytes(plain);

        Assert.Equal(plain, RestartRepair.Apply(source));
        Assert.Null(RestartRepair.Apply(plain));
        foreach (var transform in new[] { "format=png", "width=16&format=png" })
        {
            var expected = await kernels.RasterAsync(plain, transform);
            Assert.Equal(0, (await kernels.RasterAsync(source, transform)).Error(expected));
        }
    }

    [Fact]
    public async Task StrayBytes_InWatermark_AreTolerated()
    {
        var (plain, picture) = (Encode(MagickFormat.Jpeg, "2x2", 2), Raster.Noise(90, 70).Png());

        var found = await kernels.RasterAsync(picture, "watermark=upload", InsertStrayBytes(plain));

        Assert.Equal(0, found.Error(await kernels.RasterAsync(picture, "watermark=upload", plain)));
    }

    [Fact]
    public async Task StrayBytes_DoNotHideMissingData()
    {
        var plain = Encode(MagickFormat.Jpeg, "2x2", 2);
        var marker = plain.AsSpan().LastIndexOf<byte>([0xFF, 0xD3]);

        var outcome = await kernels.TryAsync(
            [.. InsertStrayBytes(plain[..(marker - 60)]), .. plain[marker..]], "format=png");

        Assert.Equal(ConversionFailure.Damaged, outcome.Failure);
    }

    [Theory]
    [InlineData(MagickFormat.Jpeg)]
    [InlineData(MagickFormat.Pjpeg)]
    public void Repair_WithMutatedFile_OnlyRemovesBytes(MagickFormat format)
    {
        var (source, random) = (InsertStrayBytes(Encode(format, "2x2", 3)), new Random(1));
        for (var i = 0; i < 1_000; i++)
        {
            var mutated = source.ToArray();
            mutated[random.Next(i % 2 == 0 ? 400 : source.Length)] = (byte)(random.Next(256) >> random.Next(8));

            Assert.InRange(RestartRepair.Apply(mutated)?.Length ?? 0, 0, source.Length - 1);
        }
    }

    private static byte[] InsertStrayBytes(byte[] jpeg) =>
    [
        .. jpeg.SelectMany(IEnumerable<byte> (value, i) =>
            jpeg.AsSpan(i) is [0xFF, >= 0xD0 and <= 0xD7, ..] ? [.. Stray, value] : [value]),
    ];

    // The flat half produces runs of empty blocks in progressive scans.
    private static byte[] Encode(MagickFormat format, string sampling, int interval)
    {
        var noise = Raster.Noise(75, 53);
        using var image = Raster.Paint(75, 53, (x, y) => x < 40 ? noise[x, y] : ColorAssert.Green).ToMagick();
        image.Quality = 85;
        image.Settings.SetDefine(MagickFormat.Jpeg, "sampling-factor", sampling + ",1x1,1x1");
        image.Settings.SetDefine(MagickFormat.Jpeg, "restart-interval", interval);
        return image.ToByteArray(format);
    }
}
