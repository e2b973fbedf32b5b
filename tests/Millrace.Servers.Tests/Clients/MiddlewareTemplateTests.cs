using System.Net.Http.Headers;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Millrace.Engines;

namespace Millrace.Servers.Tests.Clients;

/// <summary>Runs the middleware at each position in a template's pipeline, with a stand-in for Millrace.</summary>
[Trait("Suite", "quick")]
public sealed class MiddlewareTemplateTests : IAsyncLifetime
{
    private const string Week = "public, max-age=604800";

    private readonly TemplateSite _site = new();
    private StubServer _millrace = null!;
    private string _cacheControl = Week;

    public async ValueTask InitializeAsync() => _millrace = await StubServer.StartAsync(RespondAsync);

    [Theory]
    [InlineData("a.jpg", false, Week, Week)]
    [InlineData("a.jpg", true, Week, "private, max-age=3600, must-revalidate")]
    [InlineData("a.x1y2.jpg", true, Week, "private, max-age=604800, immutable")]
    [InlineData("shared.jpg", true, Week, "private, max-age=60")]
    [InlineData("checked.jpg", true, Week, "private, no-cache")]
    [InlineData("private.jpg", false, Week, "private, max-age=60")]
    [InlineData("private.jpg", false, "no-store", "private, no-store")]
    [InlineData("a.jpg", true, "no-store", "private, no-store")]
    [InlineData("a.jpg", true, "public, no-cache", "private, no-cache")]
    public async Task Image_IsKeptAsLongAsTheSiteAndMillraceAllow_AndSharedOnlyIfAnonymous(
        string name, bool isSignedIn, string fromMillrace, string expected)
    {
        _cacheControl = fromMillrace;
        await _site.StartAsync("Millrace Routing Authorization Assets", _millrace.Address);

        using var response = await _site.GetAsync($"/{name}?width=5", isSignedIn: isSignedIn);

        Assert.Equal(CacheControlHeaderValue.Parse(expected), response.Headers.CacheControl);
    }

    [Theory]
    [InlineData("Millrace Routing Authorization OutputCache Assets", 0)]
    [InlineData("Routing Authorization Millrace Assets", 0)]
    [InlineData("Millrace Routing ShortCircuit", 0)]
    [InlineData("Millrace ResponseCaching StaticFiles", 0)]
    [InlineData("Routing Authorization OutputCache Millrace Assets", 1)]
    [InlineData("ResponseCaching Millrace Assets", 1)]
    public async Task Requests_ThatReachTheMiddleware_GetTheirOwnVariant(string calls, int warnings)
    {
        await _site.StartAsync(calls, _millrace.Address);

        Assert.Equal("image/avif ?width=5", await _site.GetTextAsync("/a.jpg?width=5", "image/avif"));
        Assert.Equal("image/jpeg ?width=5", await _site.GetTextAsync("/a.jpg?width=5", "image/jpeg"));
        Assert.Equal("image/jpeg ?width=6", await _site.GetTextAsync("/a.jpg?width=6", "image/jpeg"));
        Assert.Equal("file", await _site.GetTextAsync("/a.jpg", "image/jpeg"));
        Assert.Equal("", await _site.GetTextAsync("/missing.jpg?width=5"));

        Assert.Equal(warnings, await CountWarningsAsync());
    }

    // Without a call of UseRouting, routing precedes all of the site's middleware.
    [Theory]
    [InlineData("Routing Authorization Millrace ShortCircuit")]
    [InlineData("Millrace ShortCircuit")]
    [InlineData("StaticFiles Routing Millrace")]
    public async Task Requests_ThatEarlierMiddlewareAnswers_AreReportedOnce(string calls)
    {
        await _site.StartAsync(calls, _millrace.Address);

        Assert.Equal("file", await _site.GetTextAsync("/a.jpg?width=5"));
        Assert.Equal("file", await _site.GetTextAsync("/a.jpg?width=6"));

        Assert.Equal(1, await CountWarningsAsync());
    }

    public async ValueTask DisposeAsync()
    {
        await _site.DisposeAsync();
        await _millrace.DisposeAsync();
    }

    // The site finishes a request only after the client has the response.
    private async Task<int> CountWarningsAsync()
    {
        await _site.App.StopAsync(TestContext.Current.CancellationToken);
        return _site.Log.All.Count(
            line => line.Level >= LogLevel.Warning && line.Text.Contains("UseMillrace", StringComparison.Ordinal));
    }

    private Task RespondAsync(HttpContext context)
    {
        var (request, response) = (context.Request, context.Response);
        response.ContentType = request.Headers.Accept == "image/avif" ? "image/avif" : "image/jpeg";
        response.Headers.Vary = "Accept";
        response.Headers.CacheControl = _cacheControl;
        return response.WriteAsync($"{response.ContentType} {request.QueryString}");
    }
}
