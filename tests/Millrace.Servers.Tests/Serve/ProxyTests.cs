using System.Text.Json;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Serve;

/// <summary>
/// Verifies that URLs in responses follow the forwarded headers of trusted proxies, and of no other client.
/// </summary>
public sealed class ProxyTests
{
    [Theory]
    [InlineData("127.0.0.0/8", "/images", "https://pictures.example/images")]
    [InlineData("10.0.0.1", "", null)]
    public async Task ResponseUrls_FollowOnlyTrustedProxies(string trusted, string root, string? server)
    {
        await using var service = await Service.StartAsync($$"""
            { "Proxies": { "Trusted": ["{{trusted}}"] }, "Pictures": { "AllowOrigins": ["https://pictures.example"] } }
            """);
        var headers = service.Client.DefaultRequestHeaders;
        headers.Add("X-Forwarded-Proto", "https");
        headers.Add("X-Forwarded-Host", "pictures.example");
        headers.Add("X-Forwarded-Prefix", "/images");

        using var accepted = await service.Client.PostAsync(
            "/v1/jobs?width=10", new ByteArrayContent(TestFiles.Photo(TestFiles.Photos[0])), Cancel);
        using var job = JsonDocument.Parse(await accepted.Content.ReadAsStringAsync(Cancel));
        using var description = JsonDocument.Parse(await service.Client.GetStringAsync("/openapi/v1.json", Cancel));

        Assert.StartsWith($"{root}/v1/jobs/", accepted.Headers.Location?.OriginalString, StringComparison.Ordinal);
        Assert.StartsWith(
            $"{root}/v1/jobs/", job.RootElement.GetProperty("href").GetString(), StringComparison.Ordinal);
        Assert.Equal(
            server ?? service.Address.GetLeftPart(UriPartial.Authority),
            description.RootElement.GetProperty("servers")[0].GetProperty("url").GetString()?.TrimEnd('/'));
    }

    [Fact]
    public async Task ResponseUrls_WithAPathBase_IncludeIt()
    {
        await using var service = await Service.StartAsync("""{ "Proxies": { "PathBase": "/images" } }""");

        using var accepted = await service.Client.PostAsync(
            "/images/v1/jobs?width=10", new ByteArrayContent(TestFiles.Photo(TestFiles.Photos[0])), Cancel);
        using var job = await service.Client.GetAsync(accepted.Headers.Location, Cancel);

        Assert.StartsWith("/images/v1/jobs/", accepted.Headers.Location?.OriginalString, StringComparison.Ordinal);
        Assert.True(job.IsSuccessStatusCode);
    }

    [Fact]
    public async Task Serve_WithAnInvalidTrustedProxy_DoesNotStart()
    {
        using var data = new TemporaryDirectory();

        var (exitCode, _, errors) = await MillraceProcess.RunAsync(
            ServiceProcess.Arguments(data), null, ("Proxies__Trusted__0", "proxy.local"));

        Assert.Equal(2, exitCode);
        Assert.Contains("'proxy.local' is not an IP address or network", errors, StringComparison.Ordinal);
    }
}
