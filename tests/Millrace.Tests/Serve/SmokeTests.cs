using System.Net.Http.Json;
using System.Text.Json;
using ImageMagick;
using Millrace.Testing;

namespace Millrace.Tests.Serve;

/// <summary>The short end-to-end run of a real server that is part of the quick suite.</summary>
[Trait("Suite", "quick")]
public sealed class SmokeTests
{
    private const string PhotoName = "p16-fossa.jpg";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Server_ConvertsByUrlByUploadAndAsAJob()
    {
        var photo = TestFiles.Photo(PhotoName);
        await using var service = await Service.StartAsync(["--images", TestFiles.PhotoPath("")]);
        using var request = new HttpRequestMessage(HttpMethod.Post, "/v1/jobs?width=40&height=30&fit=cover&format=png")
        {
            Content = new ByteArrayContent(photo) { Headers = { ContentType = new("image/jpeg") } },
            Headers = { { "Prefer", "wait=60" } },
        };

        var byUrl = await service.Client.GetByteArrayAsync(
            $"/unsafe/rs:fill:120:80/plain/local:///{PhotoName}", Cancel);
        var byUpload = await service.ConvertToBytesAsync(photo, "width=90&height=60&fit=cover&format=webp");
        using var accepted = await service.Client.SendAsync(request, Cancel);
        var job = await accepted.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>(Cancel);
        var byJob = await service.Client.GetByteArrayAsync($"{job.GetProperty("href")}/result", Cancel);

        Assert.Equal((MagickFormat.Jpeg, 120u, 80u), Describe(byUrl));
        Assert.Equal((MagickFormat.WebP, 90u, 60u), Describe(byUpload));
        Assert.Equal((MagickFormat.Png, 40u, 30u), Describe(byJob));
    }

    private static (MagickFormat, uint, uint) Describe(byte[] bytes)
    {
        using var image = new MagickImage(bytes);
        return (image.Format, image.Width, image.Height);
    }
}
