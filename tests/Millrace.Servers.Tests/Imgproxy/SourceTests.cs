using ImageMagick;
using ImageMagick.Drawing;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Imgproxy;

/// <summary>Tests that the <c>imgproxy</c> command treats imperfect sources as imgproxy does.</summary>
public sealed class SourceTests(SourceServer server) : IClassFixture<SourceServer>
{
    private const int ColorTypeOffset = 25;
    private const int PaletteType = 3;

    private static readonly byte[] Photo = CreatePhoto();

    [Theory]
    [InlineData("specks")]
    [InlineData("noise")]
    public async Task Trim_IgnoresSpecksAndNoise(string flaw)
    {
        var source = server.Put($"/{flaw}.png", CreateProductPhoto(flaw));

        Assert.Equal("200 Png 100x100", (await GetAsync("t:10", source)).Image);
    }

    [Theory]
    [InlineData(MagickFormat.Png8, true)]
    [InlineData(MagickFormat.Gif, true)]
    [InlineData(MagickFormat.Png24, false)]
    public async Task ReducedPng_HasAPaletteIfItsSourceHasOne(MagickFormat format, bool hasPalette)
    {
        var source = server.Put($"/colorful.{format}", CreateColorfulImage(format));

        var reply = await GetAsync("w:200/f:png", source);

        Assert.Equal(("200 Png 200x200", hasPalette), (reply.Image, reply.Body[ColorTypeOffset] == PaletteType));
    }

    [Theory]
    [InlineData(MagickFormat.Jpeg, "w:150", "200 Jpeg 150x100")]
    [InlineData(MagickFormat.Jpeg, "f:webp", "200 WebP 600x400")]
    [InlineData(MagickFormat.Pjpeg, "w:150", "200 Jpeg 150x100")]
    public async Task JpegThatEndsEarly_IsServedWithAWarning_AndIsNeverCached(
        MagickFormat format, string options, string expected)
    {
        var (path, whole) = ($"/cut-{format}-{options[0]}.jpg", EncodePhoto(format));
        var source = server.Put(path, Cut(whole));

        var partial = await GetAsync(options, source);
        server.Put(path, whole);
        var complete = await GetAsync(options, source);

        Assert.Equal((expected, expected), (partial.Image, complete.Image));
        Assert.Equal(("no-store", "damaged"), (partial.Headers["Cache-Control"], partial.Headers["Millrace-Warning"]));
        Assert.Empty(partial.Headers.Keys.Intersect(["ETag", "Last-Modified"]));
        Assert.Equal("public, max-age=31536000", complete.Headers["Cache-Control"]);
        Assert.Empty(complete.Headers.Keys.Intersect(["Millrace-Warning", "Millrace-Damaged"]));
        await Wait.UntilAsync(
            () => server.Imgproxy.Process.Errors.Split('\n').Any(line =>
                line.Contains("200 partial-image", StringComparison.Ordinal)
                && line.Contains(path, StringComparison.Ordinal)),
            "the log names the source");
    }

    [Fact]
    public async Task PngThatEndsEarly_IsAnError() =>
        Assert.Equal(422, (await GetAsync("w:150", server.Put("/cut.png", Cut(Photo)))).Status);

    [Fact]
    public async Task InterruptedDownloadOfAJpeg_IsAnError()
    {
        var whole = EncodePhoto(MagickFormat.Jpeg);
        server.Origin.Handlers["/interrupted.jpg"] = async context =>
        {
            // Kestrel closes the connection after a body that is shorter than its declared length.
            context.Response.ContentLength = whole.Length;
            await context.Response.Body.WriteAsync(Cut(whole), Cancel);
        };

        Assert.Equal(502, (await GetAsync("w:150", server.Origin.Address + "/interrupted.jpg")).Status);
    }

    [Theory]
    [InlineData("\"0x8DC1F2A3B4C5D6E\"")]
    [InlineData("\"0123456789abcdef0123456789abcdef\"")]
    [InlineData("W/\"version7\"")]
    public async Task S3Object_WhoseETagIsNotItsMd5_IsServed(string etag)
    {
        var key = $"photos/{etag.Length}.png";
        server.Put("/" + key, Photo, etag);

        Assert.Equal("200 Png 150x100", (await GetAsync("w:150", "s3://" + key)).Image);
    }

    [Theory]
    [InlineData("{}", 422)]
    [InlineData("""{ "Pictures": { "Url": { "KeepDamagedJpeg": true } } }""", 200)]
    public async Task Serve_KeepsItsOwnRules_ExceptForTheUrlsThatASettingCovers(string settings, int status)
    {
        using var images = new TemporaryDirectory();
        var cut = Cut(EncodePhoto(MagickFormat.Jpeg));
        images.Write("cut.jpg", cut);
        images.Write("colorful.png", CreateColorfulImage(MagickFormat.Png8));
        await using var service = await Service.StartAsync(["--images", images.Path, "--kernels", "1"], settings);
        using var content = new ByteArrayContent(cut);

        using var served = await service.Client.GetAsync("/unsafe/w:150/plain/local:///cut.jpg", Cancel);
        using var stored = await service.Client.PutAsync("/v1/originals/cut.jpg", content, Cancel);
        var reduced = await service.Client.GetByteArrayAsync("/unsafe/w:200/plain/local:///colorful.png", Cancel);
        var trimmed = await service.ConvertToBytesAsync(CreateProductPhoto("specks"), "trim=10");

        Assert.Equal((status, 422), ((int)served.StatusCode, (int)stored.StatusCode));
        Assert.Equal((422, "damaged"), await service.GetProblemAsync(cut));
        Assert.NotEqual(PaletteType, reduced[ColorTypeOffset]);
        Assert.Equal(281u, new MagickImageInfo(trimmed).Width);
    }

    private static byte[] Cut(byte[] file) => file[..(file.Length * 4 / 5)];

    private static byte[] CreatePhoto()
    {
        var pixels = new byte[600 * 400 * 3];
        new Random(109).NextBytes(pixels);
        using var image = new MagickImage(pixels, new PixelReadSettings(600, 400, StorageType.Char, "RGB"));
        return image.ToByteArray(MagickFormat.Png24);
    }

    private static byte[] EncodePhoto(MagickFormat format)
    {
        using var image = new MagickImage(Photo);
        return image.ToByteArray(format);
    }

    // A square of 100 pixels on a light background.
    private static byte[] CreateProductPhoto(string flaw)
    {
        var random = new Random(109);
        var pixels = Enumerable.Repeat((byte)235, 300 * 200).ToArray();
        if (flaw == "specks") pixels[(10 * 300) + 10] = pixels[(190 * 300) + 290] = 0;
        for (var count = 0; flaw == "noise" && count < 600; count++)
            pixels[random.Next(1, pixels.Length)] = (byte)random.Next(215, 256);
        using var image = new MagickImage(pixels, new PixelReadSettings(300, 200, StorageType.Char, "I"));
        new Drawables().DisableStrokeAntialias().FillColor(MagickColors.Black).Rectangle(100, 50, 199, 149).Draw(image);
        return image.ToByteArray(MagickFormat.Png24);
    }

    // Scaling turns the 216 colors into tens of thousands.
    private static byte[] CreateColorfulImage(MagickFormat format)
    {
        var pixels = new Random(109).GetItems<byte>([0, 51, 102, 153, 204, 255], 300 * 300 * 3);
        using var image = new MagickImage(pixels, new PixelReadSettings(300, 300, StorageType.Char, "RGB"));
        return image.ToByteArray(format);
    }

    private Task<Reply> GetAsync(string options, string source) =>
        server.Imgproxy.GetAsync($"/_/{options}/plain/{source}");
}
