using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Tests.Http.Callers;

/// <summary>Tests which web pages can use the stored state of a server without API keys.</summary>
public sealed partial class BrowserOriginTests
{
    private const string Photo = "/v1/originals/shoes/a.png";
    private const string Rejected = "origin-not-allowed";

    private static readonly (string, string) OtherOrigin = ("Origin", "https://other.example");

    [Theory]
    [InlineData("127.0.0.1:80", null, null, true)]
    [InlineData("images.internal", null, null, false)]
    [InlineData("127.0.0.1:81", "http://127.0.0.1:81", "same-origin", true)]
    [InlineData("localhost:81", "http://localhost:81", null, true)]
    [InlineData("[::1]:81", "http://[::1]:81", null, true)]
    [InlineData("localhost:81", "null", "same-origin", true)]
    [InlineData("localhost:81", "https://shop.example", "cross-site", true)]
    [InlineData("shop.example", "https://shop.example", "same-origin", true)]
    [InlineData("localhost:81", "https://other.example", "cross-site", false)]
    [InlineData("localhost:81", "https://shop.example.org", null, false)]
    [InlineData("localhost:81", "http://localhost:3000", "same-site", true)]
    [InlineData("localhost:81", "https://127.0.0.1:3000", "cross-site", true)]
    [InlineData("localhost:81", "http://[::1]:3000", "cross-site", true)]
    [InlineData("localhost:81", "http://localhost.example", "cross-site", false)]
    [InlineData("localhost:81", "null", null, false)]
    [InlineData("localhost:81", null, "cross-site", false)]
    [InlineData("rebound.example:81", "http://rebound.example:81", null, false)]
    [InlineData("rebound.example:81", "null", "same-origin", false)]
    public async Task DeletePrefix_DependsOnThePageThatSendsIt(string host, string? origin, string? site, bool deletes)
    {
        await using var server = await StartAsync(
            ("Pictures:AllowOrigins:0", "*"), ("Pictures:AllowOrigins:1", "https://shop.example"));
        (await server.SendAsync(HttpMethod.Put, Photo, FakeImages.Body())).EnsureSuccessStatusCode();
        (string Name, string? Value)[] headers = [("Host", host), ("Origin", origin), ("Sec-Fetch-Site", site)];

        using var response = await server.SendAsync(
            HttpMethod.Post, "/v1/originals:delete-prefix", new StringContent("""{"prefix":"shoes/"}"""),
            [.. headers.Where(header => header.Value is not null).Select(header => (header.Name, header.Value!))]);

        Assert.Equal(deletes ? 404 : 200, (int)(await server.GetAsync(Photo)).StatusCode);
        if (deletes) return;
        await response.ProblemAsync(403, Rejected);
        Assert.Contains("Pictures:AllowOrigins", await response.TextAsync(), StringComparison.Ordinal);
    }

    // After DNS rebinding, a page reads without an Origin header, so only the host name gives it away.
    [Theory]
    [InlineData("Host", "localhost:81", 200)]
    [InlineData("Host", "shop.example", 200)]
    [InlineData("Host", "rebound.example:81", 403)]
    [InlineData("X-Forwarded-For", "203.0.113.7", 403)]
    public async Task StoredData_IsReadOnlyAtATrustedHostName(string header, string value, int status)
    {
        await using var server = await StartAsync(
            ("Pictures:AllowOrigins:0", "*"), ("Pictures:AllowOrigins:1", "https://shop.example"));
        (await server.SendAsync(HttpMethod.Put, Photo, FakeImages.Body())).EnsureSuccessStatusCode();

        foreach (var path in (string[])[
            "/v1/originals", Photo, "/v1/originals:trash", "/v1/jobs",
            "/v1/sources:convert?source=original:///shoes/a.png"])
        {
            using var response = await server.GetAsync(path, (header, value));
            Assert.Equal((path, status), (path, (int)response.StatusCode));
        }
    }

    [Fact]
    public async Task LoopbackOrigin_WithoutTheWildcard_IsRejected()
    {
        await using var server = await StartAsync(("Pictures:AllowOrigins:0", "https://shop.example"));

        using var response =
            await server.SendAsync(HttpMethod.Put, Photo, FakeImages.Body(), ("Origin", "http://localhost:3000"));

        await response.ProblemAsync(403, Rejected);
    }

    [Fact]
    public async Task OtherOrigin_CanOnlyReadConvertAndUseSignedUploads()
    {
        await using var server = await StartAsync();
        var routes = ((IEndpointRouteBuilder)server.App).DataSources.SelectMany(source => source.Endpoints)
            .OfType<RouteEndpoint>();
        List<string> accepted = [];

        foreach (var route in routes)
        {
            var path = RouteParameter().Replace(route.RoutePattern.RawText!, "a");
            foreach (var method in route.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods ?? [])
            {
                using var response = await server.SendAsync(new(method), path, null, OtherOrigin);
                var isRejected = (await response.TextAsync()).Contains(":" + Rejected, StringComparison.Ordinal);
                if (method is "GET" or "HEAD") Assert.False(isRejected, path);
                else if (!isRejected) accepted.Add(path);
            }
        }

        Assert.Equal(
            [
                "/v1/account/urls:explain", "/v1/account/urls:sign", "/v1/images:convert", "/v1/images:info",
                Edge.Originals.SignedUploadEndpoint.Path,
            ],
            accepted.Distinct().Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Conversion_ThatAsksForAJob_IsRejected()
    {
        await using var server = await StartAsync();

        using var response = await server.SendAsync(
            HttpMethod.Post, "/v1/images:convert?width=9", FakeImages.Body(), OtherOrigin, ("Prefer", "respond-async"));

        await response.ProblemAsync(403, Rejected);
        Assert.Empty(server.Keys);
    }

    [Fact]
    public async Task SignedUpload_FromAnotherOrigin_IsStored()
    {
        await using var server = await StartAsync();
        using var signed = await server.SendAsync(
            HttpMethod.Post, "/v1/originals:sign-upload", JsonContent.Create(new { path = "a.png" }));
        var url = JsonElement.Parse(await signed.TextAsync()).GetProperty("url").GetString()!;

        using var response = await server.SendAsync(HttpMethod.Put, url, FakeImages.Body(), OtherOrigin);

        Assert.Equal(201, (int)response.StatusCode);
    }

    [Fact]
    public async Task Wildcard_BesideAListedOrigin_StillLetsEveryPageRead()
    {
        await using var server = await StartAsync(
            ("Pictures:AllowOrigins:0", "*"), ("Pictures:AllowOrigins:1", "https://shop.example"));

        using var response = await server.GetAsync("/v1/originals", OtherOrigin);

        Assert.Equal(["*"], response.Headers.GetValues("Access-Control-Allow-Origin"));
    }

    // Without a converter, every upload would wait until its check for damage times out.
    private static Task<JobServer> StartAsync(params (string Key, string Value)[] settings)
    {
        var converter = new FakeConverter(Converters.Echo);
        var parts = new JobServerParts { Services = services => services.AddSingleton<IConverter>(converter) };
        return JobServer.StartAsync(parts, settings);
    }

    [GeneratedRegex(@"\{[^}]*\}")]
    private static partial Regex RouteParameter();
}
