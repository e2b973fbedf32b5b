using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Engines;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Tests image URLs with HTTP sources, including source servers that misbehave.</summary>
public sealed class WebSourceTests
{
    [Fact]
    public async Task Get_ForwardsValidatorsInBothDirections()
    {
        var sent = 0;
        await using var origin = await StubServer.StartAsync(async context =>
        {
            context.Response.Headers.ETag = "\"one\"";
            context.Response.Headers.LastModified = MemorySourceStore.ModifiedAt.ToString("R");
            context.Response.Headers.CacheControl = "public, max-age=60";
            if (context.Request.Headers.IfNoneMatch == "\"one\"")
            {
                context.Response.StatusCode = StatusCodes.Status304NotModified;
                return;
            }
            sent++;
            await context.Response.Body.WriteAsync(FakeImages.Png());
        });
        await using var server = await ImageUrlServer.StartAsync(("Pictures:PassCacheControl", "true"));

        using var first = await GetAsync(server, origin);
        using var second = await GetAsync(server, origin, "w:5", ("If-None-Match", first.Headers.ETag!.ToString()));
        using var other = await GetAsync(server, origin, "w:6", ("If-None-Match", first.Headers.ETag!.ToString()));

        Assert.Equal("public, max-age=60", first.Headers.CacheControl!.ToString());
        Assert.Equal(MemorySourceStore.ModifiedAt, first.Content.Headers.LastModified);
        Assert.Equal(HttpStatusCode.NotModified, second.StatusCode);
        Assert.Equal("width=6&format=png&metadata=copyright", await other.TextAsync());
        Assert.Equal(2, sent);
    }

    [Fact]
    public async Task Get_WhenSourceChanges_ReturnsNewImageAndETag()
    {
        var width = 40;
        await using var origin = await StubServer.StartAsync(async context =>
        {
            context.Response.Headers.ETag = $"\"{width}\"";
            await context.Response.Body.WriteAsync(FakeImages.Png(width));
        });
        await using var server = await ImageUrlServer.StartAsync();
        using var first = await GetAsync(server, origin);

        width++;
        using var second = await GetAsync(server, origin, "w:5", ("If-None-Match", first.Headers.ETag!.ToString()));

        Assert.Equal(HttpStatusCode.OK, second.StatusCode);
        Assert.NotEqual(first.Headers.ETag, second.Headers.ETag);
    }

    [Theory]
    [InlineData("/endless", 422, "too-many-bytes")]
    [InlineData("/long", 422, "too-many-bytes")]
    [InlineData("/short", 502, "source-failed")]
    [InlineData("/page.png", 422, "unsupported-format")]
    [InlineData("/itself", 502, "source-failed")]
    [InlineData("/inside", 404, "source-refused")]
    [InlineData("/broken", 502, "source-failed")]
    [InlineData("/nothing", 404, "source-not-found")]
    public async Task Get_WhenSourceMisbehaves_ReturnsUncacheableError(string path, int status, string code)
    {
        await using var origin = await StubServer.StartAsync(MisbehaveAsync);
        await using var server = await ImageUrlServer.StartAsync(
            Converters.Echo, services => services.AddSingleton(new ImageLimits { BytesMax = 500_000 }));

        using var answer = await GetAsync(server, origin, "w:5", path);

        await answer.ProblemAsync(status, code);
        Assert.Equal("no-store", answer.Headers.CacheControl!.ToString());
    }

    [Fact]
    public async Task Get_WithWrongContentType_DetectsFormatFromBytes()
    {
        await using var origin = await StubServer.StartAsync(context =>
        {
            context.Response.ContentType = "text/html";
            return context.Response.Body.WriteAsync(FakeImages.Png()).AsTask();
        });
        await using var server = await ImageUrlServer.StartAsync();

        using var answer = await GetAsync(server, origin);

        Assert.Equal("image/png", answer.Content.Headers.ContentType!.MediaType);
    }

    [Fact]
    public async Task Get_WhenHostHangs_TimesOutAndSuspendsHost()
    {
        var isAsked = false;
        await using var origin = await StubServer.StartAsync(context =>
        {
            isAsked |= context.Request.Path == "/last.png";
            return Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, context.RequestAborted);
        });
        await using var server = await ImageUrlServer.StartAsync(
            ("Pictures:Sources:Timeout", "00:00:00.2"), ("Pictures:Sources:Rest", "00:10:00"));
        for (var i = 0; i < 5; i++)
        {
            using var late = await GetAsync(server, origin, "w:5", $"/{i}.png");
            await late.ProblemAsync(504, "source-timed-out");
        }

        using var rested = await GetAsync(server, origin, "w:6", "/last.png");
        using var local = await server.GetAsync("/unsafe/plain/local:///photo.png");

        await rested.ProblemAsync(502, "source-failed");
        Assert.False(isAsked);
        Assert.Equal(HttpStatusCode.OK, local.StatusCode);
    }

    [Fact]
    public async Task Get_WhileOneHostIsSlow_DoesNotBlockOtherRequests()
    {
        var go = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var slow = await StubServer.StartAsync(async context =>
        {
            await go.Task.WaitAsync(context.RequestAborted);
            await context.Response.Body.WriteAsync(FakeImages.Png());
        });
        await using var quick = await StubServer.StartAsync(
            context => context.Response.Body.WriteAsync(FakeImages.Png()).AsTask());
        await using var server = await ImageUrlServer.StartAsync(
            ("Pictures:Sources:PerHostMax", "2"), ("Edge:Admission:RequestsMax", "4"));
        var late = Enumerable.Range(1, 40).Select(side => GetAsync(server, slow, $"w:{side}")).ToList();
        await server.Edge.Measured.UntilGaugeAsync("millrace.pictures.works", 40);

        using var other = await GetAsync(server, quick);
        using var posted = await server.Edge.ConvertAsync();
        go.SetResult();
        var answers = await Task.WhenAll(late);

        Assert.Equal(HttpStatusCode.OK, other.StatusCode);
        Assert.Equal(HttpStatusCode.OK, posted.StatusCode);
        Assert.All(answers, answer => Assert.Equal(HttpStatusCode.OK, answer.StatusCode));
        Array.ForEach(answers, answer => answer.Dispose());
    }

    [Fact]
    public async Task Get_DisallowedSource_IsRejectedWithoutConnecting()
    {
        var asked = 0;
        await using var origin = await StubServer.StartAsync(context =>
        {
            asked++;
            return context.Response.Body.WriteAsync(FakeImages.Png()).AsTask();
        });
        await using var server = await ImageUrlServer.StartAsync(
            ("Pictures:Sources:Allowed:0", "https://*.example.org/"), ("Pictures:Sources:Allowed:1", "local://"));

        using var refused = await GetAsync(server, origin);
        using var local = await server.GetAsync("/unsafe/plain/local:///photo.png");

        await refused.ProblemAsync(404, "source-refused");
        Assert.Equal(HttpStatusCode.OK, local.StatusCode);
        Assert.Equal(0, asked);
    }

    private static async Task MisbehaveAsync(HttpContext context)
    {
        var response = context.Response;
        switch (context.Request.Path.Value)
        {
            case "/endless":
                while (!context.RequestAborted.IsCancellationRequested)
                    await response.Body.WriteAsync(FakeImages.Png(bytes: 60_000), context.RequestAborted);
                break;
            case "/long":
                response.ContentLength = 1L << 40;
                await response.Body.WriteAsync(FakeImages.Png(), context.RequestAborted);
                await response.Body.FlushAsync(context.RequestAborted);
                break;
            case "/short":
                response.ContentLength = 5_000;
                await response.Body.WriteAsync(FakeImages.Png(), context.RequestAborted);
                await response.Body.FlushAsync(context.RequestAborted);
                context.Abort();
                break;
            case "/page.png":
                response.ContentType = "image/png";
                await response.WriteAsync("<html>" + new string(' ', 100), context.RequestAborted);
                break;
            case "/itself":
                response.Redirect("/itself");
                break;
            case "/inside":
                response.Redirect($"http://127.0.0.2:{context.Request.Host.Port}/photo.png");
                break;
            case "/broken":
                response.StatusCode = StatusCodes.Status500InternalServerError;
                break;
            default:
                response.StatusCode = StatusCodes.Status404NotFound;
                break;
        }
    }

    private static Task<HttpResponseMessage> GetAsync(
        ImageUrlServer server, StubServer origin, string options = "w:5",
        params (string Name, string Value)[] headers) =>
        server.GetAsync($"/unsafe/{options}/plain/http://127.0.0.1:{origin.Port}/a.png", headers);

    private static Task<HttpResponseMessage> GetAsync(
        ImageUrlServer server, StubServer origin, string options, string path) =>
        server.GetAsync($"/unsafe/{options}/plain/http://127.0.0.1:{origin.Port}{path}");
}
