using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Info;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Damage;

/// <summary>Tests damage that libvips does not report as an error, or that is outside the rows of a result.</summary>
public sealed class SilentDamageTests(Kernels kernels)
{
    // At this height, libvips drops the last row of blocks when it reduces a JPEG.
    private static readonly Raster Picture = Raster.Noise(120, 129);
    private static readonly byte[] Tiles = TiffFile.CreateStreamable(Picture, isTiled: true);

    public static TheoryData<string> Kinds() =>
        ["cut tiles", "corrupt tile", "corrupt JPEG tile", "cut strips", "cut JPEG", "cut JPEG with end", "cut PNG"];

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task DamagedFile_IsRejectedByEveryRequest(string kind)
    {
        var verdicts = await Verdicts.CollectAsync(kernels, Create(kind));

        Assert.Empty(verdicts.Where(each => each.Value != Verdicts.Damaged).Select(each => each.Key).ToList());
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task DamagedFile_WithOnDamageKeep_IsMarkedAtEverySize(string kind)
    {
        foreach (var size in (string[])["width=10", "width=100", "crop=0,0,20,4"])
        {
            var outcome = await kernels.TryAsync(Create(kind), size + "&on-damage=keep&format=jpeg");

            using var image = outcome.Image;
            Assert.True(image?.IsDamaged, $"{size}: {outcome.Reason}");
        }
    }

    // No later step may discard the decoder's report.
    [Theory]
    [InlineData("cut JPEG")]
    [InlineData("corrupt tile")]
    [Trait("Suite", "engines")]
    public async Task DamagedFile_IsRejectedWithEveryEncoder(string kind)
    {
        string[] options = ["metadata=keep", "color=keep&gravity=smart&fit=cover", "auto-quality=dssim,0.02,70,80"];
        foreach (var format in ImageFormats.OutputFormats)
        {
            foreach (var option in format.Encoder().Quality is null ? options[..2] : options)
            {
                var transform = $"width=100&height=90&format={format.Name()}&{option}";

                var outcome = await kernels.TryAsync(Create(kind), transform);

                Assert.Equal((transform, ConversionFailure.Damaged), (transform, outcome.Failure));
            }
        }
    }

    [Fact]
    public async Task IntactJpeg_WhoseLastBlocksAreDropped_KeepsItsRows()
    {
        var slope = Raster.Paint(128, 129, (_, y) => new((byte)y, (byte)y, (byte)y));

        var found = await kernels.RasterAsync(slope.Encode(MagickFormat.Jpeg), "width=8&resampling=cubic&format=png");

        ColorAssert.Near(new(104, 104, 104), found[4, 6], 2);
    }

    [Theory]
    [InlineData("crop=0,0,20,4&watermark=upload")]
    [InlineData("crop=0,0,20,4&pages=2")]
    public async Task DamagedTile_OutsideTheResult_IsReportedForTheSource(string transform)
    {
        var outcome = await kernels.TryAsync(Create("cut tiles"), transform, Picture.Png());

        Assert.Equal(ConversionFailure.Damaged, outcome.Failure);
    }

    [Fact]
    public async Task Transparency_OfADamagedFile_IsNotReported()
    {
        var outcome = await kernels.InspectAsync(Picture.Png()[..^2000], new(InfoParts.Transparency, 0, 0, 0));

        Assert.Equal(ConversionFailure.Damaged, outcome.Failure);
    }

    [Fact]
    public async Task Tiles_InAnUnsupportedCompression_AreRejected()
    {
        const byte oldJpeg = 6;
        var file = Tiles.ToArray();
        file[file.AsSpan().IndexOf<byte>([3, 1, 3, 0, 1, 0, 0, 0]) + 8] = oldJpeg;

        var verdicts = await Verdicts.CollectAsync(kernels, file);

        Assert.Equal([nameof(ConversionFailure.UnsupportedFormat)], verdicts.Values.Distinct());
    }

    // Scanners write an orientation of 0, which libtiff reports as an error and then ignores.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Tiff_WithAnInvalidOrientation_IsAcceptedByEveryRequest(bool isTiled)
    {
        using var image = Picture.ToMagick();
        (image.HasAlpha, image.Depth) = (false, 8);
        if (isTiled) image.Settings.SetDefine(MagickFormat.Tiff, "tile-geometry", "48x48");
        var file = image.ToByteArray(MagickFormat.Tiff);
        file[file.AsSpan().LastIndexOf<byte>([0x12, 1, 3, 0, 1, 0, 0, 0]) + 8] = 0;

        var verdicts = await Verdicts.CollectAsync(kernels, file);

        Assert.Equal([Verdicts.Accepted], verdicts.Values.Distinct());
    }

    private static byte[] Create(string kind) => kind switch
    {
        "cut tiles" => Tiles[..^20],
        "corrupt tile" => Erase(Tiles, Tiles.Length / 2),
        "corrupt JPEG tile" => CreateWithCorruptJpegTile(),
        "cut strips" => TiffFile.CreateStreamable(Picture, isTiled: false)[..^20],
        "cut JPEG" => Picture.Encode(MagickFormat.Jpeg)[..^20],
        "cut JPEG with end" => [.. Picture.Encode(MagickFormat.Jpeg)[..^20], 0xFF, 0xD9],
        _ => Picture.Png()[..^200],
    };

    private static byte[] CreateWithCorruptJpegTile()
    {
        using var image = Picture.ToMagick();
        (image.HasAlpha, image.Settings.Compression) = (false, CompressionMethod.JPEG);
        image.Settings.SetDefine(MagickFormat.Tiff, "tile-geometry", "48x48");
        var file = image.ToByteArray(MagickFormat.Tiff);
        var scan = file.AsSpan().LastIndexOf<byte>([0xFF, 0xDA]);
        (file[scan + 30], file[scan + 31]) = (0xFF, 0xD9);
        return file;
    }

    private static byte[] Erase(byte[] file, int start) => [.. file[..start], .. new byte[40], .. file[(start + 40)..]];
}
