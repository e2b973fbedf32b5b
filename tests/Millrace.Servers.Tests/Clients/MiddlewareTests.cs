using System.Collections.Concurrent;
using System.Net;
using System.Security.Claims;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Millrace.Client.AspNetCore;
using Millrace.Engines;
using Millrace.Testing;
using Millrace.Urls.ImageSharp;

namespace Millrace.Servers.Tests.Clients;

/// <summary>Runs a site whose access rules all follow the middleware, in front of a stand-in for Millrace.</summary>
[Trait("Suite", "quick")]
public sealed class MiddlewareTests : IAsyncLifetime, IDisposable
{
    private readonly TemporaryDirectory _files = new();
    private readonly LogLines _log = new();
    private readonly ConcurrentQueue<(string Target, Dictionary<string, string> Headers)> _received = new();
    private readonly TaskCompletionSource _canceled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly HttpClient _client = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false });
    private StubServer _millrace = null!;
    private WebApplication _site = null!;

    public async ValueTask InitializeAsync()
    {
        foreach (var name in "a.jpg,é 1%.jpg,a.css,members/a.jpg,slow.jpg,bad.jpg,cut.jpg".Split(','))
            _files.Write(name, "file"u8.ToArray());
        _millrace = await StubServer.StartAsync(RespondAsync);
        _site = CreateSite(_millrace.Address + "/t/acme/");
        await _site.StartAsync(Cancel);
        _client.BaseAddress = new(_site.Urls.Single());
    }

    [Theory]
    [InlineData("/a.jpg?WIDTH=5&v=1&hmac=00", "200 resized /t/acme/a.jpg?WIDTH=5&v=1&hmac=00")]
    [InlineData("/%C3%A9%201%25.jpg?cc=0,0,0,0", "200 resized /t/acme/%C3%A9%201%25.jpg?cc=0,0,0,0")]
    [InlineData("/generated.png?width=5", "200 resized /t/acme/generated.png?width=5")]
    [InlineData("/external/a.jpg?width=5", "200 resized /t/acme/external/a.jpg?width=5")]
    [InlineData("/external/%2561.jpg?width=5", "200 resized /t/acme/external/%2561.jpg?width=5")]
    [InlineData("/a.jpg", "200 file")]
    [InlineData("/a.jpg?v=1", "200 file")]
    [InlineData("/a.css?width=5", "200 file")]
    [InlineData("/page?width=5", "200 page ?width=5")]
    [InlineData("/missing.jpg?width=5", "404 error page")]
    [InlineData("/external//a.jpg?width=5", "404 error page")]
    [InlineData("/members/a.jpg?width=5", "403 members only")]
    [InlineData("/external/members/a.jpg?width=5", "403 members only")]
    [InlineData("/authorized.png?width=5", "302 ")]
    [InlineData("/login.png?width=5", "200 login ?")]
    public async Task Request_IsSentToMillrace_OnlyIfItHasCommandsAndTheSiteAllowsIt(string url, string expected)
    {
        using var response = await SendAsync(url);

        Assert.Equal(expected, $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync(Cancel)}");
        Assert.Equal(expected.Contains("resized", StringComparison.Ordinal) ? 1 : 0, _received.Count);
    }

    [Fact]
    public async Task EveryCommandOfTheDialect_IsSentToMillrace()
    {
        foreach (var command in ImageSharpDialect.Commands) (await SendAsync($"/a.jpg?{command}=1")).Dispose();

        Assert.Equal(ImageSharpDialect.Commands.Count, _received.Count);
    }

    [Fact]
    public async Task Headers_CrossOnlyIfTheyConcernTheImage()
    {
        using var response = await SendAsync(
            "/a.jpg?width=5", "Accept: image/avif", "Cookie: a=b", "Range: bytes=0-1", "X-Forwarded-For: 192.0.2.1");

        var sent = _received.Single().Headers;
        Assert.Equal(["Accept", "Authorization", "Host"], sent.Keys.Except(["traceparent"]).Order());
        Assert.Equal(("image/avif", "Bearer secret"), (sent["Accept"], sent["Authorization"]));
        Assert.Equal(
            ["Cache-Control: public, max-age=9", "ETag: \"result\"", "Vary: Accept", "X-Site: 1"],
            response.Headers.Where(header => header.Key is not ("Date" or "Server" or "Transfer-Encoding"))
                .Select(header => $"{header.Key}: {header.Value.Single()}").Order());
        Assert.Equal("image/webp", response.Content.Headers.ContentType?.MediaType);
    }

    [Theory]
    [InlineData("/members/a.jpg", "Cookie: member=1", "private, max-age=5")]
    [InlineData("/a.jpg", "Authorization: Basic YTpi", "private, no-cache")]
    [InlineData("/a.jpg", "Cookie: user=1", "private, no-cache")]
    public async Task Image_ForAKnownVisitor_IsNotStoredBySharedCaches(string path, string header, string expected)
    {
        using var response = await SendAsync(path + "?width=5", header);

        Assert.Equal(System.Net.Http.Headers.CacheControlHeaderValue.Parse(expected), response.Headers.CacheControl);
        Assert.Equal("Bearer secret", _received.Single().Headers["Authorization"]);
    }

    [Theory]
    [InlineData("If-None-Match: \"result\"", 304)]
    [InlineData("If-None-Match: \"other\"", 200)]
    [InlineData("User-Agent: Millrace", 508)]
    public async Task Status_DependsOnTheConditionAndTheSender(string header, int status)
    {
        using var response = await SendAsync("/a.jpg?width=5", header);

        Assert.Equal(status, (int)response.StatusCode);
    }

    [Fact]
    public async Task Request_ThatTheVisitorCancels_IsCanceledInMillrace()
    {
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var request = _client.GetAsync("/slow.jpg?width=5", cancellation.Token);
        await Wait.UntilAsync(() => !_received.IsEmpty, "Millrace has the request");

        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => request);
        await Wait.UntilAsync(() => _canceled.Task.IsCompleted, "the request to Millrace is canceled");
        Assert.DoesNotContain(_log.All, line => line.Level == LogLevel.Error);
    }

    [Fact]
    public async Task Failures_AreLoggedButNotShownOrCached()
    {
        using var rejected = await SendAsync("/bad.jpg?width=5");
        using var page = await SendAsync("/external/docs.jpg?width=5");
        await Assert.ThrowsAsync<HttpRequestException>(() => SendAsync("/cut.jpg?width=5"));
        await _millrace.DisposeAsync();
        using var down = await SendAsync("/a.jpg?width=5");

        Assert.Equal((HttpStatusCode.BadRequest, HttpStatusCode.BadGateway), (rejected.StatusCode, down.StatusCode));
        Assert.Equal(HttpStatusCode.BadGateway, page.StatusCode);
        Assert.All([rejected, down], response => Assert.True(response.Headers.CacheControl!.NoStore));
        Assert.Equal("error page", await rejected.Content.ReadAsStringAsync(Cancel));
        Assert.Contains(_log.All, line => line.Text.Contains("acme/bad.jpg: internalhost", StringComparison.Ordinal));
        Assert.Contains(
            _log.All, line => line.Level == LogLevel.Error && line.Text.Contains("/a.jpg", StringComparison.Ordinal));
    }

    public async ValueTask DisposeAsync()
    {
        await _site.DisposeAsync();
        await _millrace.DisposeAsync();
    }

    public void Dispose()
    {
        _client.Dispose();
        _log.Dispose();
        _files.Dispose();
    }

    private WebApplication CreateSite(string millrace)
    {
        var builder = WebApplication.CreateEmptyBuilder(new() { WebRootPath = _files.Path });
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Logging.AddProvider(_log);
        builder.Services.AddRouting().AddAuthorization().AddDataProtection().UseEphemeralDataProtectionProvider();
        builder.Services.AddAuthentication(CookieAuthenticationDefaults.AuthenticationScheme).AddCookie();
        var site = builder.Build();
        site.UseStatusCodePages("text/plain", "error page");
        site.UseMillrace(millrace, options =>
        {
            options.ExternalPaths.Add("/external");
            options.Secret = "secret";
            options.Timeout = Timeout.InfiniteTimeSpan;
        });
        site.UseRouting().UseAuthentication().UseAuthorization().Use(CheckMemberAsync).UseStaticFiles();
        site.MapGet("/page", (HttpRequest request) => "page " + request.QueryString.Value);
        site.MapGet("/login.png", (HttpRequest request) => "login ?" + request.QueryString.Value);
        site.MapGet("/generated.png", () => Results.Bytes("file"u8.ToArray(), "image/png"));
        site.MapGet("/authorized.png", () => Results.Bytes("file"u8.ToArray(), "image/png")).RequireAuthorization();
        return site;
    }

    private static Task CheckMemberAsync(HttpContext context, RequestDelegate next)
    {
        context.Response.Headers["X-Site"] = "1";
        if (context.Request.Cookies.ContainsKey("user")) context.User = new(new ClaimsIdentity("test"));
        if (!context.Request.Path.Value!.Contains("/members/", StringComparison.Ordinal)) return next(context);
        context.Response.Headers.CacheControl = "private, max-age=5";
        if (context.Request.Cookies.ContainsKey("member")) return next(context);
        context.Response.StatusCode = StatusCodes.Status403Forbidden;
        return context.Response.WriteAsync("members only");
    }

    private async Task RespondAsync(HttpContext context)
    {
        var target = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        var response = context.Response;
        _received.Enqueue((target, context.Request.Headers.ToDictionary(each => each.Key, each => $"{each.Value}")));
        (response.ContentType, response.Headers.ETag, response.Headers.Vary) = ("image/webp", "\"result\"", "Accept");
        (response.Headers.CacheControl, response.Headers.SetCookie) = ("public, max-age=9", "a=b");
        switch (Path.GetFileName(context.Request.Path))
        {
            case "slow.jpg":
                await using (context.RequestAborted.Register(_canceled.SetResult)) await _canceled.Task;
                break;
            case "bad.jpg":
                response.StatusCode = StatusCodes.Status400BadRequest;
                await response.WriteAsync("internal\r\nhost");
                break;
            case "docs.jpg":
                response.ContentType = "text/html";
                break;
            case "cut.jpg":
                response.ContentLength = 100;
                await response.WriteAsync("start");
                break;
            default:
                if (context.Request.Headers.IfNoneMatch == response.Headers.ETag) response.StatusCode = 304;
                else await response.WriteAsync("resized " + target);
                break;
        }
    }

    private async Task<HttpResponseMessage> SendAsync(string url, params string[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, url);
        foreach (var header in headers.Select(line => line.Split(": "))) request.Headers.Add(header[0], header[1]);
        return await _client.SendAsync(request, Cancel);
    }
}
