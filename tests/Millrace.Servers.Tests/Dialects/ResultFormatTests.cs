using System.Net;
using System.Text.Json;
using ImageMagick;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Dialects;

/// <summary>Tests what uploads, jobs and image URLs promise about the format and the size of a result.</summary>
public sealed class ResultFormatTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task MaxBytes_ThatCannotBeMet_IsRejectedExceptInAnImageUrl()
    {
        using var images = new TemporaryDirectory();
        var photo = TestFiles.Photo("p16-fossa.jpg");
        images.Write("a.jpg", photo);
        await using var service = await Service.StartAsync(["--images", images.Path]);
        var png = await service.ConvertToBytesAsync(photo, "width=90&format=png");

        using var byUrl = await service.Client.GetAsync("/unsafe/w:200/mb:100/plain/local:///a.jpg", Cancel);
        var failed = await RunJobAsync(service, photo, "width=200&max-bytes=100");
        var lossless = await RunJobAsync(service, png, "format=auto&max-bytes=100");

        Assert.Equal(HttpStatusCode.OK, byUrl.StatusCode);
        Assert.InRange((await service.ConvertToBytesAsync(photo, "width=200&max-bytes=3000")).Length, 1, 3000);
        Assert.Equal((422, "output-too-large"), await service.GetProblemAsync(photo, "width=200&max-bytes=100"));
        Assert.Equal((422, "output-too-large"), await service.GetProblemAsync(png, "max-bytes=100"));
        Assert.Equal((422, "output-too-large"), await service.GetProblemAsync(png, "format=auto&max-bytes=100"));
        Assert.Contains("output-too-large", failed.GetProperty("results")[0].ToString(), StringComparison.Ordinal);
        Assert.Equal("max-bytes", lossless.GetProperty("parameter").GetString());
    }

    [Fact]
    public async Task AnimatedAvif_WithoutAFormat_KeepsItsFrames()
    {
        using var images = new TemporaryDirectory();
        await Shell.RunAsync(
            images.Path, "ffmpeg -v error -nostdin -f lavfi -i testsrc2=64x48,scroll=h=0.2 -frames:v 3 a.avif",
            new Dictionary<string, string>());
        var avif = await File.ReadAllBytesAsync(images["a.avif"], Cancel);
        await using var service = await Service.StartAsync(["--images", images.Path]);

        var job = await RunJobAsync(service, avif, "width=32");
        var stored = job.GetProperty("results")[0].GetProperty("href").GetString();
        byte[][] results =
        [
            await service.ConvertToBytesAsync(avif, "width=32"),
            await service.Client.GetByteArrayAsync("/unsafe/w:32/plain/local:///a.avif", Cancel),
            await service.Client.GetByteArrayAsync(stored, Cancel),
        ];
        using var still = new MagickImage(await service.ConvertToBytesAsync(avif, "width=32&animation=first"));

        Assert.Equal(MagickFormat.Avif, still.Format);
        Assert.All(results, result =>
        {
            using var frames = new MagickImageCollection(result);
            Assert.Equal((MagickFormat.WebP, 3), (frames[0].Format, frames.Count));
        });
    }

    private static async Task<JsonElement> RunJobAsync(Service service, byte[] image, string transform)
    {
        using var content = new ByteArrayContent(image);
        using var upload = await service.Client.PostAsync("/v1/uploads", content, Cancel);
        var source = (await upload.Content.ReadFromJsonAsync<JsonElement>(Cancel)).GetProperty("source").GetString();
        using var request = new HttpRequestMessage(HttpMethod.Post, "/v1/jobs")
        {
            Content = JsonContent.Create(new { source, transforms = new { a = transform } }),
        };
        request.Headers.Add("Prefer", "wait=60");
        using var response = await service.Client.SendAsync(request, Cancel);
        return await response.Content.ReadFromJsonAsync<JsonElement>(Cancel);
    }
}
