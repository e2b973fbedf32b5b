using ImageMagick;
using Millrace.Imaging.Routes;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Planes;

/// <summary>Tests that each option gives the same image whether the planes or libvips scale it.</summary>
public sealed class RouteAgreementTests(Kernels kernels)
{
    // These options have no effect on the pixels of a JPEG, except that libvips scales and encodes them.
    private const string ThroughLibvips = "&thumbnail=true&dpi=72";
    private const string Output = "&format=jpeg&quality=98";

    private static readonly Tolerance Limit = new(1.5, 4, 4);

    private static readonly Lazy<byte[]> LargeSource = new(() =>
    {
        // The colors are within sRGB, and a shift by one pixel exceeds the limit.
        using var image = Raster.Paint(2451, 1803, (x, y) =>
        {
            var level = 130 + (30 * Math.Sin((x + y) / 7.0));
            return new Color((byte)(level + 10 + (x / 100)), (byte)level, (byte)(level - (y / 100)));
        }).ToMagick();
        image.SetProfile(ColorProfiles.AdobeRGB1998);
        image.Quality = 98;
        return image.ToByteArray(MagickFormat.Jpeg);
    });

    [Theory]
    [InlineData("")]
    [InlineData("crop=37,19,151,103")]
    [InlineData("crop=37,19,151,103&width=41")]
    [InlineData("crop=32,16,160,128&width=41")]
    [InlineData("crop=150,99&gravity=south-east&width=50&height=50&fit=cover")]
    [InlineData("crop=38,20,151,103&flip=both&subsampling=on")]
    [InlineData("width=613&enlarge=true")]
    [InlineData("crop=37,19,151,103&width=400&height=60&fit=fill&enlarge=true&subsampling=on")]
    [InlineData("width=91&rotate=90")]
    [InlineData("width=91&rotate=180")]
    [InlineData("width=91&rotate=270&flip=horizontal")]
    [InlineData("crop=37,19,151,103&width=60&height=31&fit=cover&gravity=north-west&rotate=90&flip=vertical")]
    [InlineData("width=91&height=40&fit=fill")]
    [InlineData("width=91&padding=3,4,5,7&background=c03020")]
    [InlineData("width=91&height=133&fit=contain&gravity=south")]
    [InlineData("width=91&height=133&fit=contain&fill=blur")]
    [InlineData("width=91&sharpen=1")]
    [InlineData("width=91&blur=2&corners=9")]
    [InlineData("width=91&grayscale=true")]
    [InlineData("crop=37,19,151,103&width=91&rotate=90&blur-areas=8,0.3,0.3,0.2,0.3")]
    [InlineData("width=91&subsampling=on&progressive=true")]
    public async Task Option_GivesTheSameImageInEveryOrientation(string options)
    {
        var picture = Raster.Paint(251, 203, (x, y) => new Color(
            (byte)x, (byte)(30 + y), (byte)(120 + (60 * Math.Sin(x / 23.0) * Math.Cos(y / 17.0)))));
        for (var orientation = 1; orientation <= 8; orientation++)
        {
            var mismatch =
                await FindMismatchAsync(Oriented.Jpeg(picture, orientation), (options + Output).TrimStart('&'));
            Assert.True(mismatch is null, $"Orientation {orientation}: {mismatch}");
        }
    }

    [Theory]
    [InlineData(20)]
    [InlineData(70)]
    public async Task Crop_DoesNotShowTheBorderThatItRemoves(int width)
    {
        var framed = Raster.Paint(400, 300, (x, y) =>
            x is >= 37 and < 350 && y is >= 21 and < 275 ? new Color(230, 230, 230) : ColorAssert.Black);

        var found = await kernels.ConvertAsync(
            framed.Encode(MagickFormat.Jpeg, 98), $"crop=37,21,313,254&width={width}{Output}");

        Assert.True(found.Route.ScalesPlanes);
        Assert.InRange(Raster.From(found.Bytes).Rgba.Min(), 227, 230);
    }

    [Theory]
    [InlineData("0.5")]
    [InlineData("2")]
    public async Task Sharpen_ChangesAPhotoAsMuchAsLibvips(string sigma)
    {
        var photo = TestFiles.Photo("p2x-kodak5.jpg");
        var plain = await kernels.RasterAsync(photo, "crop=0,0,301,203" + Output);
        var query = $"crop=0,0,301,203&sharpen={sigma}{Output}";

        var found = await kernels.RasterAsync(photo, query);

        var expected = await kernels.RasterAsync(photo, query + ThroughLibvips);
        Assert.InRange(found.Error(plain) / expected.Error(plain), 0.9, 1.1);
        Assert.InRange(found.Error(expected), 0, Limit.Mean);
    }

    [Theory]
    [InlineData("p3")]
    [InlineData("adobe")]
    [InlineData("linear")]
    public async Task Profile_GivesTheColorsOfLibvips(string name)
    {
        using var image =
            Raster.Paint(256, 256, (x, y) => new(
                (byte)(40 + (x * 0.8)), (byte)(40 + (y * 0.8)), (byte)(40 + (Math.Abs(x + y - 255) * 0.8)))).ToMagick();
        image.SetProfile(name == "adobe" ? ColorProfiles.AdobeRGB1998
            : new ColorProfile(name == "p3" ? TestIccProfiles.P3NamedSrgb() : TestIccProfiles.LinearSrgb()));
        image.Quality = 98;

        Assert.Null(await FindMismatchAsync(image.ToByteArray(MagickFormat.Jpeg), "width=201" + Output));
    }

    // Rows are scaled, converted from the profile and copied from libvips in bands. A seam would differ from its
    // neighbors in a whole row or column.
    [Theory]
    [InlineData("format=jpeg", "fast")]
    [InlineData("format=webp&width=2401", "fast")]
    [InlineData("format=jpeg&metadata=keep&color=keep", "fast")]
    [InlineData("format=jpeg&width=2501&enlarge=true&rotate=90", "fast")]
    [InlineData("format=jpeg&subsampling=on&width=2401&blur=1", "fast_encoder")]
    public async Task LargeResult_HasNoSeams(string options, string route)
    {
        var found = await kernels.ConvertAsync(LargeSource.Value, options + "&quality=98");

        var expected = await kernels.ConvertAsync(LargeSource.Value, options + "&quality=98" + ThroughLibvips);
        Assert.Equal((route, "general"), (found.Route.Name, expected.Route.Name));
        Assert.True((long)found.Width * found.Height > Route.PixelsMax);
        using var one = NetVips.Image.NewFromBuffer(found.Bytes);
        using var other = NetVips.Image.NewFromBuffer(expected.Bytes);
        using var errors = (one - other).Abs().CopyMemory();
        var sums = errors.Project();
        Assert.InRange(errors.Avg(), 0, Limit.Mean);
        // At any size, two WebP encoders differ most along the edges of macroblocks.
        var lineMax = options.Contains("webp", StringComparison.Ordinal) ? Limit.Border : Limit.Mean;
        Assert.InRange(((NetVips.Image)sums[0]).Max() / found.Height, 0, lineMax);
        Assert.InRange(((NetVips.Image)sums[1]).Max() / found.Width, 0, lineMax);
    }

    // The encoders choose their codes from the start of such an image. Here the start lacks the symbols of the end.
    [Theory]
    [InlineData("format=jpeg&quality=100", 1)]
    [InlineData("format=jpeg&quality=100&progressive=true", 1)]
    [InlineData("format=webp&quality=100", 2)]
    public async Task Output_WithMoreSymbolsThanTheEncoderBuffers_IsIntact(string query, double errorMax)
    {
        const int width = 2048, height = 1600;
        var samples = new byte[width * height];
        new Random(1).NextBytes(samples);
        foreach (ref var sample in samples.AsSpan(0, width * 1400)) sample = (byte)(100 + (sample / 8));
        samples.AsSpan(width * 1550).Fill(255);
        using var source = NetVips.Image.NewFromMemory(samples, width, height, 1, NetVips.Enums.BandFormat.Uchar);

        var found = await kernels.ConvertAsync(source.TiffsaveBuffer(), query);

        Assert.True(found.Route.EncodesPlanes);
        using var decoded = NetVips.Image.NewFromBuffer(found.Bytes, failOn: NetVips.Enums.FailOn.Warning);
        Assert.InRange((decoded - source).Abs().Avg(), 0, errorMax);
    }

    [Fact]
    public async Task SmartCrop_FindsTheSameSubject()
    {
        var picture = Raster.Paint(600, 200, (x, y) =>
            Math.Abs(x - 500) + Math.Abs(y - 100) < 40 ? new Color(220, 150, 120) : new Color(90, 90, 90));

        var found = await kernels.ConvertAsync(
            picture.Encode(MagickFormat.Jpeg, 95), "width=100&height=100&fit=cover&gravity=smart");

        Assert.Equal("fast", found.Route.Name);
        Assert.InRange(Raster.From(found.Bytes)[50, 50].Red, 210, 230);
    }

    [Theory]
    [InlineData(100, 240)]
    [InlineData(300, 80)]
    public async Task SmartCrop_OfPhotos_IsTheSameOnBothRoutesAndUsuallyThatOfLibvips(int width, int height)
    {
        var (query, different) = ($"width={width}&height={height}&fit=cover&gravity=smart" + Output, 0);
        foreach (var photo in TestFiles.Photos.Select(TestFiles.Photo))
        {
            var found = await kernels.RasterAsync(photo, query);
            Assert.InRange(found.Error(await kernels.RasterAsync(photo, query + ThroughLibvips)), 0, 5);
            using var peer = NetVips.Image.ThumbnailBuffer(
                photo, width, height: height, crop: NetVips.Enums.Interesting.Attention);
            if (found.Error(Raster.From(peer.PngsaveBuffer())) > 8) different++;
        }

        // Two areas of a photo can have almost the same score.
        Assert.InRange(different, 0, TestFiles.Photos.Count / 5);
    }

    [Theory]
    [InlineData(1, 1, "4:2:0")]
    [InlineData(17, 41, "4:2:0")]
    [InlineData(133, 71, "4:4:4")]
    [InlineData(2100, 1100, "flat")]
    [InlineData(25, 9, "gray")]
    public async Task ProgressiveOutput_HasThePixelsOfBaselineOutput(int width, int height, string kind)
    {
        var source = kind == "flat"
            ? Raster.Paint(width, height, (_, _) => ColorAssert.Red)
            : Raster.Noise(width, height);
        var query = "format=jpeg&"
            + kind switch { "gray" => "grayscale=true", "4:4:4" => "quality=100", _ => "quality=60" };
        var bmp = source.Encode(MagickFormat.Bmp3);

        var found = await kernels.ConvertAsync(bmp, query + "&progressive=true");

        Assert.Equal(RouteReason.None, found.Route.Encoding);
        using var image = new MagickImage();
        image.Warning += (_, warning) => Assert.Fail(warning.Message);
        image.Read(found.Bytes);
        Assert.Equal(Interlace.Jpeg, image.Interlace);
        Assert.True((await kernels.RasterAsync(bmp, query)).Rgba.AsSpan().SequenceEqual(Raster.From(image).Rgba));
    }

    private async Task<string?> FindMismatchAsync(byte[] source, string query)
    {
        var found = await kernels.ConvertAsync(source, query);
        var expected = await kernels.ConvertAsync(source, query + ThroughLibvips);
        Assert.Equal(("fast", "general"), (found.Route.Name, expected.Route.Name));
        return ImageComparison.FindMismatch(Raster.From(expected.Bytes), Raster.From(found.Bytes), Limit);
    }
}
