using ImageMagick;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Serve;

/// <summary>Tests that the default limits accept what scanners and phones produce.</summary>
public sealed class LargeFileTests
{
    [Fact]
    public async Task Serve_WithDefaultLimits_ConvertsLargeFilesOnEveryRoute()
    {
        using var images = new TemporaryDirectory();
        using var page = new MagickImage(MagickColors.Red, 4_800, 4_800);
        page.Settings.Compression = CompressionMethod.NoCompression;
        page.Settings.ColorType = ColorType.TrueColor;
        var scan = page.ToByteArray(MagickFormat.Tiff);
        images.Write("scan.tif", scan);
        await using var service = await Service.StartAsync(["--images", images.Path]);

        var uploaded = await service.ConvertToBytesAsync(scan, "width=100&format=png");
        var byUrl = await service.Client.GetByteArrayAsync("/unsafe/w:100/f:png/plain/local:///scan.tif", Cancel);
        using var request = new HttpRequestMessage(HttpMethod.Post, "/v1/jobs?width=100&format=png");
        request.Content = new ByteArrayContent(scan) { Headers = { ContentType = new("image/tiff") } };
        request.Headers.Add("Prefer", "wait=60");
        using var job = await service.Client.SendAsync(request, Cancel);

        Assert.True(scan.Length > 68_000_000);
        Assert.All([uploaded, byUrl], result => Assert.Equal(100u, new MagickImageInfo(result).Height));
        Assert.Contains("\"succeeded\"", await job.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Serve_WithDefaultLimits_Converts201Megapixels()
    {
        using var photo = new MagickImage(MagickColors.Gray, 16_384, 12_288);
        await using var service = await Service.StartAsync();

        var result = await service.ConvertToBytesAsync(photo.ToByteArray(MagickFormat.Jpeg), "width=100");

        Assert.Equal(75u, new MagickImageInfo(result).Height);
    }

    [Theory]
    [InlineData("BytesMax")]
    [InlineData("PixelsMax")]
    public async Task Serve_AboveALimit_NamesItsSetting(string setting)
    {
        using var images = new TemporaryDirectory();
        var photo = TestFiles.Photo(TestFiles.Photos[0]);
        images.Write("a.jpg", photo);
        await using var service = await Service.StartAsync(["--images", images.Path], $$"""{"Limits:{{setting}}":9}""");

        using var upload = await service.ConvertAsync(photo, "width=9");
        using var byUrl = await service.Client.GetAsync("/unsafe/w:9/plain/local:///a.jpg", Cancel);

        foreach (var response in (HttpResponseMessage[])[upload, byUrl])
        {
            var text = await response.Content.ReadAsStringAsync(Cancel);
            Assert.Contains($"(Limits:{setting})", text, StringComparison.Ordinal);
        }
    }
}
