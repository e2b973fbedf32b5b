using System.Text;
using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Hdr;

public sealed class GainMapTests(Kernels kernels)
{
    private const string Keep = "hdr=keep&quality=95";

    // Red and green give the position of each pixel, so a result shows which point of the scene it has.
    private static readonly Raster Scene = Raster.Paint(510, 384, (x, y) => new((byte)(x / 2), (byte)(y * 2 / 3), 90));
    private static readonly Raster Gains = Raster.Paint(
        170, 128, (x, y) => new((byte)((x / 2) + (y * 4 / 3)), (byte)(255 - x), (byte)(2 * y)));

    private static readonly byte[] Source = UltraHdr.Write(Scene, Gains);

    // A plain image, whose gain map alone has a pattern.
    private static readonly byte[] Secret = UltraHdr.Write(
        Raster.Paint(400, 400, (_, _) => new(128, 128, 128)),
        Raster.Paint(400, 400, (x, _) => x / 10 % 2 == 0 ? ColorAssert.White : ColorAssert.Black));

    [Theory]
    [InlineData(1, false, "")]
    [InlineData(1, false, "width=201&progressive=true&metadata=keep&dpi=300")]
    [InlineData(1, true, "width=300")]
    [InlineData(1, false, "width=900&enlarge=true&sharpen=1")]
    [InlineData(1, false, "width=90&height=200&fit=cover&gravity=east&rotate=90&flip=horizontal")]
    [InlineData(1, false, "crop=300,40,200,150&width=100&height=100&fit=fill")]
    [InlineData(1, false, "width=100&height=200&fit=cover&gravity=smart")]
    [InlineData(2, false, "width=200")]
    [InlineData(3, false, "width=200")]
    [InlineData(4, false, "width=200")]
    [InlineData(5, false, "width=200")]
    [InlineData(6, false, "width=200&height=100&fit=cover&gravity=north")]
    [InlineData(6, false, "width=200&auto-orient=false")]
    [InlineData(7, false, "width=200&effort=9")]
    [InlineData(8, false, "width=200")]
    public async Task Convert_KeepingHdr_HasTheGainOfTheSameScenePoints(int orientation, bool hasColor, string query)
    {
        var source = UltraHdr.Write(Scene, Gains, orientation, hasColor);

        var result = await kernels.ConvertAsync(source, $"{Keep}&{query}".TrimEnd('&'));

        var (image, before, after) =
            (Raster.From(result.Bytes), UltraHdr.ReadStops(source), UltraHdr.ReadStops(result.Bytes));
        Assert.Equal(ImageWarnings.None, result.Warnings);
        foreach (var (x, y) in GetGrid(image))
        {
            var expected = before(Math.Min(image[x, y].Red * 2, 509), Math.Min(image[x, y].Green * 3 / 2, 383));
            Assert.All(expected.Zip(after(x, y)), stops => Assert.Equal(stops.First, stops.Second, 0.13));
        }
    }

    [Fact]
    public async Task Convert_KeepingHdr_KeepsTheLightOnAnHdrDisplay()
    {
        var result = await kernels.ConvertAsync(Source, Keep + "&width=255");

        Assert.Equal(1, UltraHdr.GetMeanLight(result.Bytes) / UltraHdr.GetMeanLight(Source), 0.02);
    }

    [Fact]
    [Trait("Suite", "engines")]
    public async Task Convert_KeepingHdr_ShowsTheBaseImageInABrowser()
    {
        var result = await kernels.ConvertAsync(Source, Keep + "&width=255");

        var url = "data:image/jpeg;base64," + Convert.ToBase64String(result.Bytes);
        var page = Browser.TakeScreenshot($"<body style='margin:0'><img src='{url}'>", 500, 400);
        ImageComparison.AssertMatches(
            await kernels.RasterAsync(Source, "width=255&format=png"), page.Crop(0, 0, 255, 192), new(1.5, 5, 5));
    }

    [Fact]
    [Trait("Suite", "engines")]
    public async Task Convert_KeepingHdrWithXmp_HasOnePacketThatListsTheGainMap()
    {
        var first = await kernels.ConvertAsync(Source, Keep + "&width=400");

        var second = await kernels.ConvertAsync(first.Bytes, Keep + "&width=200&metadata=keep");

        var exiftool = new ExternalTool("exiftool", "libimage-exiftool-perl");
        var map = exiftool.Run(second.Bytes, "a.jpg", "a.map", "-b", "-MPImage2", "-w", "map", "a.jpg");
        Assert.Equal(100, Raster.From(map).Width);
        Assert.Equal(map, second.Bytes[^map.Length..]);
        var text = Encoding.Latin1.GetString(second.Bytes[..^map.Length]);
        Assert.Equal(2, text.Split("ns.adobe.com/xap/1.0/\0").Length);
        Assert.Contains($"Item:Length=\"{map.Length}\"", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("blur=20")]
    [InlineData("blur-areas=20,0.2,0.2,0.6,0.6")]
    [InlineData("pixelate=40")]
    [InlineData("progressive-blur=30,down,0,0.2")]
    [InlineData("watermark=upload")]
    public async Task Convert_HidingARegion_HidesItInTheGainMap(string query)
    {
        // The watermark has the color of the image, so only its opacity shows what it covers.
        var mark = query.StartsWith('w') ? Raster.Paint(240, 240, (_, _) => new(128, 128, 128)).Png() : null;

        var hidden = await kernels.ConvertAsync(Secret, $"{Keep}&{query}", mark);

        Assert.InRange(GetSpread(hidden), 0, 0.15);
        Assert.InRange(GetSpread(await kernels.ConvertAsync(Secret, Keep)), 3, 4.1);

        static double GetSpread(Result result)
        {
            var stops = UltraHdr.ReadStops(result.Bytes);
            var row = Enumerable.Range(150, 100).Select(x => stops(x, 200)[0]).ToList();
            return row.Max() - row.Min();
        }
    }

    [Fact]
    public async Task Convert_WithPaddingAndCorners_GivesThemNoGain()
    {
        var result = await kernels.ConvertAsync(Secret, Keep + "&padding=0,0,0,60&corners=120&fill=blur");

        var stops = UltraHdr.ReadStops(result.Bytes);
        Assert.All([stops(20, 200)[0], stops(445, 5)[0], stops(455, 5)[0]], gain => Assert.Equal(0, gain, 0.15));
        Assert.Equal(3, stops(245, 200)[0], 0.3);
        Assert.Equal(-1, stops(255, 200)[0], 0.3);
    }

    [Fact]
    public async Task Convert_WithMaxBytes_CountsTheGainMap() => Assert.InRange(
        (await kernels.ConvertAsync(Source, Keep + "&max-bytes=8000")).Bytes.Length, 6_000, 8_000);

    [Theory]
    [InlineData("hdr=keep&format=webp", ImageWarnings.Hdr)]
    [InlineData("hdr=keep&rotate=10", ImageWarnings.Hdr)]
    [InlineData("hdr=keep&grayscale=true", ImageWarnings.Hdr)]
    [InlineData("hdr=keep&colorize=1,000", ImageWarnings.Hdr)]
    [InlineData("metadata=keep", ImageWarnings.None)]
    [InlineData("", ImageWarnings.None)]
    public async Task Convert_NotKeepingHdr_DropsTheGainMap(string query, ImageWarnings expected)
    {
        var result = await kernels.ConvertAsync(Source, query);

        Assert.Equal(expected, result.Warnings);
        Assert.Equal(-1, result.Bytes.AsSpan().IndexOf("21496"u8));
    }

    [Fact]
    public async Task Convert_WithDamagedGainMap_ReturnsTheImageWithAWarning()
    {
        var result = await kernels.ConvertAsync(Source[..^900], Keep + "&width=100");

        Assert.Equal((100, ImageWarnings.Hdr), (result.Width, result.Warnings));
    }

    [Fact]
    public async Task Convert_KeepingHdrOfAnOrdinaryPhoto_ChangesNothing()
    {
        var photo = Scene.Encode(MagickFormat.Jpeg);

        var result = await kernels.ConvertAsync(photo, "width=100&hdr=keep&depth=keep");

        Assert.Equal(ImageWarnings.None, result.Warnings);
        Assert.Equal((await kernels.ConvertAsync(photo, "width=100")).Bytes, result.Bytes);
    }

    // With these maker notes, Apple's formula gives a headroom of 8. Half of the light is the sample 180 in Rec. 709.
    [Theory]
    [InlineData(MagickFormat.Heic)]
    [InlineData(MagickFormat.Jpeg)]
    [Trait("Suite", "engines")]
    public async Task Convert_IphonePhoto_ConvertsItsGainMap(MagickFormat format)
    {
        byte[] samples = [0, 180, 255];
        var map = Raster.Paint(192, 128, (x, _) => new Color(samples[x / 64], samples[x / 64], samples[x / 64]));
        var image = Scene.Crop(0, 0, 192, 128);
        var file = format == MagickFormat.Heic ? IphoneFile.Heic(image, map) : IphoneFile.Jpeg(image, map);

        var stops = UltraHdr.ReadStops((await kernels.ConvertAsync(file, Keep + "&width=96")).Bytes);

        Assert.All(
            ((double[])[1, 4.5, 8]).Index(),
            gain => Assert.Equal(Math.Log2(gain.Item), stops(16 + (32 * gain.Index), 32)[0], 0.06));
    }

    private static IEnumerable<(int X, int Y)> GetGrid(Raster image) =>
        from x in Enumerable.Range(0, 6)
        from y in Enumerable.Range(0, 6)
        select (x * (image.Width - 1) / 5, y * (image.Height - 1) / 5);
}
