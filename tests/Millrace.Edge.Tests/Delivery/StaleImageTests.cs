using System.Globalization;
using System.Net;
using System.Threading.Channels;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Usage;
using Millrace.Engines;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Tests cached images whose source may have changed or is unavailable.</summary>
public sealed class StaleImageTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-stale-").FullName;
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 12, 21, 12, 0, 0, TimeSpan.Zero));
    private readonly Channel<bool> _asked = Channel.CreateUnbounded<bool>();
    private Task _held = Task.CompletedTask;
    private string _cacheControl = "max-age=60";
    private int _status = StatusCodes.Status200OK;
    private int _width = 40;
    private int _conversions;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Get_WithinStaleWhileRevalidate_ServesStaleAndRefreshesOnce()
    {
        _cacheControl = "max-age=60, stale-while-revalidate=60";
        await using var origin = await StubServer.StartAsync(RespondAsync);
        await using var server = await StartAsync();
        var tag = await WarmCacheAsync(server, origin);
        var made = _conversions;
        var hold = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        (_held, _width) = (hold.Task, 41);
        Clear();

        _time.Advance(TimeSpan.FromSeconds(90));
        var old = await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => GetAsync(server, origin)));
        await _asked.Reader.ReadAsync(Cancel);

        Assert.All(old, answer => Assert.Equal(tag, answer.Headers.ETag!.ToString()));
        Assert.All(old, answer => Assert.Equal("public, no-cache", answer.Headers.CacheControl!.ToString()));
        Assert.False(_asked.Reader.TryRead(out _));
        Assert.Equal(made, _conversions);
        hold.SetResult();
        // The refresh records its usage after it has stored the new entry.
        using var patience = new CancellationTokenSource(EdgeServer.WaitTimeout);
        while (server.Edge.Usage.Records.Count(record => record.IsBillable) <= made)
            await Task.Delay(TimeSpan.FromMilliseconds(2), TimeProvider.System, patience.Token);
        using var refreshed = await GetAsync(server, origin);
        Assert.NotEqual(tag, refreshed.Headers.ETag!.ToString());
        Assert.Equal(made + 1, _conversions);
        Assert.Equal(made + 1, server.Edge.Usage.Records.Count(record => record.IsBillable));
        Assert.Contains(server.Edge.Usage.Records, record => record.Class == UsageClass.Hit);

        // After both periods have elapsed, the stale image is no longer served.
        _width = 42;
        _time.Advance(TimeSpan.FromSeconds(130));
        using var anew = await GetAsync(server, origin);
        Assert.Equal(made + 2, _conversions);
    }

    [Fact]
    public async Task Get_WhenSourceIsUnavailable_ServesStaleForOneDay()
    {
        await using var origin = await StubServer.StartAsync(RespondAsync);
        await using var server = await StartAsync();
        var tag = await WarmCacheAsync(server, origin);

        _time.Advance(TimeSpan.FromSeconds(90));
        _status = StatusCodes.Status503ServiceUnavailable;
        using var first = await GetAsync(server, origin);
        // The second request does not wait for the source, even if the source hangs.
        var hold = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _held = hold.Task;
        using var second = await GetAsync(server, origin);
        hold.SetResult();

        Assert.Equal([tag, tag], new[] { first, second }.Select(answer => answer.Headers.ETag!.ToString()));
        Assert.Equal("public, no-cache", second.Headers.CacheControl!.ToString());

        _time.Advance(TimeSpan.FromDays(1));
        Assert.Equal(HttpStatusCode.BadGateway, await StatusAsync(server, origin));
    }

    [Fact]
    public async Task Get_AfterSourceReturns404_NeverServesStale()
    {
        await using var origin = await StubServer.StartAsync(RespondAsync);
        await using var server = await StartAsync();
        await WarmCacheAsync(server, origin);

        _time.Advance(TimeSpan.FromSeconds(90));
        _status = StatusCodes.Status404NotFound;
        Assert.Equal(HttpStatusCode.NotFound, await StatusAsync(server, origin));
        _status = StatusCodes.Status503ServiceUnavailable;

        Assert.Equal(HttpStatusCode.BadGateway, await StatusAsync(server, origin));
    }

    [Fact]
    public async Task Get_After404ForAnotherSpelling_IsStillCached()
    {
        await using var origin = await StubServer.StartAsync(RespondAsync);
        await using var server = await StartAsync();
        await WarmCacheAsync(server, origin);
        _status = StatusCodes.Status404NotFound;

        using var other = await server.GetAsync(
            origin.WithPort("/unsafe/w:20/plain/http://127.0.0.1:{0}/%252570hoto.png"));

        Assert.Equal(
            (HttpStatusCode.NotFound, HttpStatusCode.OK), (other.StatusCode, await StatusAsync(server, origin)));
    }

    [Fact]
    public async Task Get_WhenOriginRecoversWithOversizedFile_StopsServingStale()
    {
        await using var origin = await StubServer.StartAsync(context =>
        {
            if (_status != StatusCodes.Status413PayloadTooLarge) return RespondAsync(context);
            context.Response.ContentLength = 1L << 30;
            return context.Response.Body.FlushAsync(Cancel);
        });
        await using var server = await StartAsync();
        await WarmCacheAsync(server, origin);
        _time.Advance(TimeSpan.FromSeconds(90));
        _status = StatusCodes.Status503ServiceUnavailable;
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(server, origin));

        _status = StatusCodes.Status413PayloadTooLarge;

        using var patience = new CancellationTokenSource(EdgeServer.WaitTimeout);
        while (await StatusAsync(server, origin) == HttpStatusCode.OK)
            Assert.False(patience.IsCancellationRequested, "The stale image is still served.");
    }

    private static Task<HttpResponseMessage> GetAsync(ImageUrlServer server, StubServer origin) =>
        server.GetAsync(origin.WithPort("/unsafe/w:20/plain/http://127.0.0.1:{0}/photo.png"));

    private static async Task<HttpStatusCode> StatusAsync(ImageUrlServer server, StubServer origin)
    {
        using var answer = await GetAsync(server, origin);
        return answer.StatusCode;
    }

    private async Task RespondAsync(HttpContext context)
    {
        _asked.Writer.TryWrite(true);
        await _held;
        var tag = string.Create(CultureInfo.InvariantCulture, $"\"{_width}\"");
        context.Response.StatusCode = _status;
        if (_status != StatusCodes.Status200OK) return;
        (context.Response.Headers.ETag, context.Response.Headers.CacheControl) = (tag, _cacheControl);
        if (context.Request.Headers.IfNoneMatch == tag) context.Response.StatusCode = StatusCodes.Status304NotModified;
        else await context.Response.Body.WriteAsync(FakeImages.Png(_width), Cancel);
    }

    private Task<ImageUrlServer> StartAsync() => ImageUrlServer.StartAsync(
        (request, _) =>
        {
            Interlocked.Increment(ref _conversions);
            return Task.FromResult(Converters.Success(request));
        },
        services => services.AddSingleton<TimeProvider>(_time),
        ("Pictures:Cache:Folder", _folder), ("Pictures:Cache:FreeBytesMin", "0"));

    private async Task<string> WarmCacheAsync(ImageUrlServer server, StubServer origin)
    {
        using var patience = new CancellationTokenSource(EdgeServer.WaitTimeout);
        while (true)
        {
            var made = _conversions;
            using var answer = await GetAsync(server, origin);
            if (_conversions == made) return answer.Headers.ETag!.ToString();
            Assert.False(patience.IsCancellationRequested, "The image was never cached.");
        }
    }

    private void Clear()
    {
        while (_asked.Reader.TryRead(out _)) ;
    }
}
