using System.Net.Http.Headers;
using System.Text.Json;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Serve;

/// <summary>End-to-end tests of SVG output and of the <c>Millrace-Warning</c> header.</summary>
public sealed class SvgTests
{
    private const string Codes = "svg-foreign-object, svg-script";
    private const string Source = "plain/local:///a.svg";

    private static readonly byte[] Drawing =
        "<svg width='40' height='30' onload='evil()'><foreignObject/><circle r='9'/></svg>"u8.ToArray();

    [Fact]
    public async Task Serve_WithSvg_SanitizesAndWarnsOnEveryRoute()
    {
        using var images = new TemporaryDirectory();
        images.Write("a.svg", Drawing);
        images.Write("a.jpg", TestFiles.Photo(TestFiles.Photos[0]));
        await using var service = await Service.StartAsync(
            ["--images", images.Path], """{"Pictures":{"Url":{"EnforcedFormats":["webp"]}}}""");
        service.Client.DefaultRequestHeaders.Accept.Add(new("image/webp"));

        await CheckImageUrlsAsync(service.Client);
        await CheckJobAsync(service.Client);
        using var upload = await service.ConvertAsync(Drawing, "format=png");
        using var plain = await service.ConvertAsync("<svg/>"u8.ToArray(), "format=png");
        using var photo = await service.Client.GetAsync("/unsafe/f:svg/plain/local:///a.jpg", Cancel);
        using var options = await service.ConvertAsync(Drawing, "format=svg&width=9");

        Assert.Equal((Codes, null), (GetHeader(upload, "Millrace-Warning"), GetHeader(plain, "Millrace-Warning")));
        Assert.Equal((422, 400), ((int)photo.StatusCode, (int)options.StatusCode));
    }

    private static async Task CheckImageUrlsAsync(HttpClient client)
    {
        (string Path, string Type)[] urls =
        [
            ($"f:svg/w:9/{Source}", "image/svg+xml"), ($"{Source}@svg", "image/svg+xml"),
            ($"skp:svg/w:9/{Source}", "image/svg+xml"), ($"skp:svg/f:png/{Source}", "image/webp"),
        ];
        // The second request for each URL is a cache hit.
        foreach (var (path, type) in urls.Concat(urls))
        {
            using var response = await client.GetAsync("/unsafe/" + path, Cancel);

            Assert.Equal(type, response.Content.Headers.ContentType?.MediaType);
            Assert.Equal(Codes, GetHeader(response, "Millrace-Warning"));
            Assert.EndsWith("sandbox", GetHeader(response, "Content-Security-Policy"), StringComparison.Ordinal);
            Assert.DoesNotContain("evil", await response.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);
        }
    }

    private static async Task CheckJobAsync(HttpClient client)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/v1/jobs?format=svg");
        request.Content = new ByteArrayContent(Drawing);
        request.Content.Headers.ContentType = new MediaTypeHeaderValue("image/svg+xml");
        request.Headers.Add("Prefer", "wait=60");
        using var response = await client.SendAsync(request, Cancel);
        using var job = JsonDocument.Parse(await response.Content.ReadAsStringAsync(Cancel));
        var described = job.RootElement.GetProperty("results")[0];

        using var result = await client.GetAsync(described.GetProperty("href").GetString(), Cancel);

        Assert.Equal(Codes, described.GetProperty("warnings").GetString());
        Assert.Equal(Codes, GetHeader(result, "Millrace-Warning"));
        Assert.Equal("image/svg+xml", result.Content.Headers.ContentType?.MediaType);
        Assert.Contains("default-src 'none'", GetHeader(result, "Content-Security-Policy"), StringComparison.Ordinal);
    }

    private static string? GetHeader(HttpResponseMessage response, string name) =>
        response.Headers.TryGetValues(name, out var values) ? string.Join(", ", values) : null;
}
