using ImageMagick;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.NextJs;

/// <summary>Runs a real Next.js app against Millrace, and compares Millrace with the app's own optimizer.</summary>
[Trait("Length", "long")]
public sealed class NextJsTests
{
    private const int GeneratedRequests = 100;

    private static readonly int[] Widths = [32, 48, 64, 96, 128, 256, 384, 640, 750, 828, 1080, 1200, 1920, 2048, 3840];

    private static readonly string[] AcceptHeaders =
        ["image/avif,image/webp,image/apng,image/*,*/*;q=0.8", "image/webp,*/*", "image/avif,image/*", "*/*"];

    [Fact]
    public async Task Site_ShowsItsImagesThroughMillrace_WhichMatchesItsOwnOptimizer()
    {
        await using var app = await NextJsSite.StartAsync();
        var (site, remote) = await app.ReadAsync<SiteAddresses>();
        await using var service = await Service.StartAsync(["--kernels", "1"], $$"""
            {
              "Outbound": { "AllowHttp": true, "AllowedNetworks": ["127.0.0.1/32"] },
              "Pictures": {
                "Dialects": [{ "Name": "nextjs", "BaseUrl": "{{site}}", "Sources": ["{{remote}}/allowed/"] }]
              }
            }
            """);
        var millrace = service.Address.GetLeftPart(UriPartial.Authority);

        var visit = await app.VisitAsync(millrace);

        Assert.True(visit.Errors.Count == 0, string.Join('\n', visit.Errors));
        Assert.Equal(6, visit.Images.Count(url => url.StartsWith(millrace + "/", StringComparison.Ordinal)));
        Assert.Equal(2, visit.Unpic.Count);
        foreach (var url in visit.Unpic)
            Assert.Equal(new Outcome(200, "image/jpeg", 384, 256), (await GetAsync(service.Client, url, "*/*")).Image);
        List<string> differences = [];
        foreach (var (query, accept) in Generate(remote).Concat(GetInvalid(remote).Select(query => (query, "*/*"))))
        {
            var expected = await GetAsync(service.Client, $"{site}/_next/image?{query}", accept);
            var actual = await GetAsync(service.Client, $"{millrace}/_next/image?{query}", accept);
            if (expected != actual) differences.Add($"{query} ({accept}): Next.js {expected}, Millrace {actual}");
        }
        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }

    private static IEnumerable<(string Query, string Accept)> Generate(string remote)
    {
        var random = new Random(1);
        string[] files = [.. NextJsSite.Files, "missing.jpg"];
        for (var i = 0; i < GeneratedRequests; i++)
        {
            var source = (random.Next(3) == 0 ? remote + "/allowed/" : "/")
                + Uri.EscapeDataString(files[i % files.Length]);
            yield return ($"url={Uri.EscapeDataString(source)}&w={Widths[random.Next(Widths.Length)]}&q=75",
                AcceptHeaders[random.Next(AcceptHeaders.Length)]);
        }
    }

    private static string[] GetInvalid(string remote) =>
    [
        "w=64&q=75", "url=/photo.jpg&q=75", "url=/photo.jpg&w=64", "url=/photo.jpg&w=65&q=75",
        "url=/photo.jpg&w=16&q=75", "url=/photo.jpg&w=64&q=80", "url=/photo.jpg&w=64&w=64&q=75",
        "url=/photo.jpg&w=-64&q=75", "url=/photo.jpg&w=64&q=0", "url=photo.jpg&w=64&q=75",
        "url=/_next/image&w=64&q=75", $"url=/{new string('a', 3_072)}&w=64&q=75",
        $"url={remote}/other/photo.jpg&w=64&q=75", $"url={remote}/allowed/../other/photo.jpg&w=64&q=75",
        $"url={remote["http:".Length..]}/allowed/photo.jpg&w=64&q=75",
    ];

    private static async Task<(Outcome Image, string? CacheControl)> GetAsync(
        HttpClient client, string url, string accept)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, url);
        request.Headers.TryAddWithoutValidation("Accept", accept);
        using var response = await client.SendAsync(request, Cancel);
        if (!response.IsSuccessStatusCode) return (new((int)response.StatusCode, null, 0, 0), null);
        var type = response.Content.Headers.ContentType?.MediaType;
        var image = new MagickImageInfo(
            await response.Content.ReadAsByteArrayAsync(Cancel),
            new MagickReadSettings { Format = type == "image/x-icon" ? MagickFormat.Ico : MagickFormat.Unknown });
        return (new(200, type, image.Width, image.Height), response.Headers.CacheControl?.ToString());
    }

    private sealed record Outcome(int Status, string? Type, uint Width, uint Height);
}
