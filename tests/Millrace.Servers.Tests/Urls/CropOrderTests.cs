using System.Net.Http.Json;
using System.Text.Json.Nodes;
using ImageMagick;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Urls;

public sealed class CropOrderTests
{
    [Fact]
    public async Task CropBeforeRotation_ServesAndSignsTheUrlsOfRelease04()
    {
        const string Url = "/unsafe/c:200:100:nowe:10:20/rot:90/f:png/plain/original:///a.jpg";
        const string Query = "crop=10,20,200,100&rotate=90&format=png";
        var photo = TestFiles.Photo("p2x-kodak23.jpg");
        await using var service = await Service.StartAsync(
            ["--kernels", "1"], """{"Pictures": {"Url": {"CropBeforeRotation": true}}}""");
        using var upload = new ByteArrayContent(photo);
        (await service.Client.PutAsync("/v1/originals/a.jpg", upload, Cancel)).EnsureSuccessStatusCode();
        using var expected = new MagickImage(await service.ConvertToBytesAsync(photo, Query));

        using var signed = await service.Client.PostAsJsonAsync(
            "/v1/account/urls:sign", new { source = "original:///a.jpg", transform = Query }, Cancel);

        foreach (var url in (string[])[Url, $"{(await signed.Content.ReadFromJsonAsync<JsonNode>(Cancel))!["path"]}"])
        {
            using var served = new MagickImage(await service.Client.GetByteArrayAsync(url, Cancel));
            Assert.Equal((100u, 200u), (served.Width, served.Height));
            Assert.Equal(0, expected.Compare(served, ErrorMetric.Absolute));
        }
    }
}
