using System.Net;
using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Usage;
using Millrace.Edge.Delivery.Cache;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Tests the edge's image cache through HTTP requests.</summary>
public sealed class CacheEntryTests : IDisposable
{
    private const string Photo = "/unsafe/w:20/plain/local:///photo.png";
    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-pictures-").FullName;
    private int _conversions;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Get_WhenCached_UsesNeitherSourceNorKernel()
    {
        await using var server = await StartAsync(LongSourceTtl);
        var tag = await WarmCacheAsync(server);
        var (made, opened) = (_conversions, server.Originals.Opened);

        using var kept = await server.GetAsync(Photo);
        using var unchanged = await server.GetAsync(Photo, ("If-None-Match", tag));
        var many = await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => server.GetAsync(Photo)));

        Assert.Equal("width=20&format=png&metadata=copyright", await kept.TextAsync());
        Assert.Equal(tag, kept.Headers.ETag!.ToString());
        Assert.Equal(MemorySourceStore.ModifiedAt, kept.Content.Headers.LastModified);
        Assert.Equal(HttpStatusCode.NotModified, unchanged.StatusCode);
        Assert.All(many, answer => Assert.Equal(HttpStatusCode.OK, answer.StatusCode));
        Assert.Equal((made, opened), (_conversions, server.Originals.Opened));
        await server.Edge.Measured.UntilAsync("millrace.edge.requests", "outcome=kept");
        var record = server.Edge.Usage.Records[^1];
        Assert.Equal((200, UsageClass.Hit, false, 0), (record.Status, record.Class, record.IsBillable, record.Results));
        Assert.Equal((0L, 0L), (record.BytesIn, record.Pixels));
        Assert.Equal(made, server.Edge.Usage.Records.Count(each => each.IsBillable));

        using var anew = await server.GetAsync("/unsafe/bc:1/w:20/plain/local:///photo.png");
        Assert.Equal((made + 1, opened + 1), (_conversions, server.Originals.Opened));
    }

    // Simulates source images in a bucket, where each version check is a slow request.
    [Fact]
    public async Task Get_ConcurrentRevalidations_QueryStoreOnce()
    {
        await using var server = await StartAsync();
        await WarmCacheAsync(server);
        using var read = await server.GetAsync(Photo);
        var hold = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        (server.Originals.Held, var opened) = (hold.Task, server.Originals.Opened);

        var many = Enumerable.Range(0, 20).Select(_ => server.GetAsync(Photo)).ToList();
        await server.Edge.Measured.UntilGaugeAsync("millrace.pictures.requests", 20);
        hold.SetResult();

        Assert.All(await Task.WhenAll(many), answer => Assert.Equal(HttpStatusCode.OK, answer.StatusCode));
        Assert.Equal(opened + 1, server.Originals.Opened);
    }

    [Fact]
    public async Task Get_WhenSourceChanged_ConvertsAgain()
    {
        await using var server = await StartAsync();
        var tag = await WarmCacheAsync(server);
        var made = _conversions;

        server.Originals["/photo.png"] = FakeImages.Png(41);
        using var changed = await server.GetAsync(Photo);
        server.Originals["/photo.png"] = FakeImages.Png();
        using var back = await server.GetAsync(Photo);

        Assert.NotEqual(tag, changed.Headers.ETag!.ToString());
        Assert.Equal(tag, back.Headers.ETag!.ToString());
        Assert.InRange(_conversions, made + 1, made + 2);
    }

    [Fact]
    public async Task Get_AfterRestart_IsServedFromDiskOnlyIfSourceIsStillAllowed()
    {
        string tag;
        await using (var before = await StartAsync(LongSourceTtl)) tag = await WarmCacheAsync(before);

        await using (var after = await StartAsync(LongSourceTtl))
        {
            var made = _conversions;
            Assert.Equal(tag, await WarmCacheAsync(after));
            // The cache directory is scanned concurrently with the first requests.
            Assert.InRange(_conversions, made, made + 1);
        }
        await using var narrowed = await StartAsync(
            LongSourceTtl, ("Pictures:Sources:Allowed:0", "https://example.com/"));
        for (var i = 0; i < 5; i++)
        {
            using var refused = await narrowed.GetAsync(Photo);
            await refused.ProblemAsync(404, "source-refused");
        }
    }

    [Fact]
    public async Task Get_WhenCacheDirectoryIsUnusable_ServesFromMemoryAndLogsOnce()
    {
        var file = Path.Combine(_folder, "file");
        await File.WriteAllTextAsync(file, "not a directory", TestContext.Current.CancellationToken);
        await using var server = await StartAsync(("Pictures:Cache:Folder", Path.Combine(file, "pictures")));

        for (var i = 0; i < 5; i++)
        {
            using var answer = await server.GetAsync(Photo);
            Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        }

        Assert.Equal(1, _conversions);
        var told = server.Edge.Log.All.Count(line => line.Text.StartsWith("3104 ", StringComparison.Ordinal));
        Assert.InRange(told, 0, 1);
    }

    [Fact]
    public async Task Get_AfterUpgrade_DoesNotServeResultOfEarlierBuild()
    {
        string tag;
        await using (var before = await StartAsync(LongSourceTtl)) tag = await WarmCacheAsync(before);
        await using var after = await StartAsync(LongSourceTtl, ("Edge:Convert:Build", "next"));
        await after.Edge.App.Services.GetRequiredService<ImageCache>().FlushAsync();

        using var response = await after.GetAsync(Photo);

        Assert.NotEqual(tag, response.Headers.ETag!.ToString());
    }

    [Fact]
    public async Task Read_OfAStoredEntryWithoutABuild_Fails()
    {
        await using (var server = await StartAsync(LongSourceTtl))
        {
            await WarmCacheAsync(server);
            await server.Edge.App.Services.GetRequiredService<ImageCache>().FlushAsync();
        }
        var path = Assert.Single(Directory.GetFiles(_folder, "*", SearchOption.AllDirectories));
        var key = CacheFileInfo.Parse(Path.GetFileName(path), 0)!.Key;
        var file = File.ReadAllBytes(path);
        CacheFile.Read(file, key, () => { }).Dispose();

        "\"Other\""u8.CopyTo(file.AsSpan(file.AsSpan().IndexOf("\"Build\""u8)));
        SHA256.HashData(file.AsSpan(SHA256.HashSizeInBytes), file);

        Assert.Throws<InvalidDataException>(() => CacheFile.Read(file, key, () => { }));
    }

    [Fact]
    public async Task Get_AfterSizeLimitIsLowered_DoesNotServeCachedResult()
    {
        await using (var before = await StartAsync(LongSourceTtl)) await WarmCacheAsync(before);
        await using var after = await ImageUrlServer.StartAsync(
            Converters.Echo, services => services.AddSingleton(new ImageLimits { BytesMax = 10 }), LongSourceTtl,
            ("Pictures:Cache:Folder", _folder), ("Pictures:Cache:FreeBytesMin", "0"),
            ("Pictures:Cache:ReadTimeout", "00:00:10"));
        await after.Edge.App.Services.GetRequiredService<ImageCache>().FlushAsync();

        using var response = await after.GetAsync(Photo);

        Assert.Equal(HttpStatusCode.UnprocessableEntity, response.StatusCode);
    }

    private static (string, string) LongSourceTtl => ("Pictures:Cache:SourceTtl", "1.00:00:00");

    private Task<ImageUrlServer> StartAsync(params (string Key, string Value)[] settings) => ImageUrlServer.StartAsync(
        (request, _) =>
        {
            Interlocked.Increment(ref _conversions);
            return Task.FromResult(Converters.Success(request));
        },
        [("Pictures:Cache:Folder", _folder), ("Pictures:Cache:FreeBytesMin", "0"),
            ("Pictures:Cache:ReadTimeout", "00:00:10"), .. settings]);

    // Repeats the request until it is served without a conversion, and returns the ETag.
    private async Task<string> WarmCacheAsync(ImageUrlServer server)
    {
        for (var start = TimeProvider.System.GetTimestamp(); ;)
        {
            var made = _conversions;
            using var answer = await server.GetAsync(Photo);
            Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
            if (_conversions == made) return answer.Headers.ETag!.ToString();
            Assert.True(
                TimeProvider.System.GetElapsedTime(start) < EdgeServer.WaitTimeout, "The image was never cached.");
        }
    }
}
