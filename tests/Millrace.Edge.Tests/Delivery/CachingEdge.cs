using System.Buffers.Text;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Usage;
using Millrace.Edge.Delivery.Cache;
using Millrace.Testing;
using Millrace.Urls;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>An edge in open mode with a disk cache and its own origin, for tests that observe only HTTP.</summary>
internal sealed class CachingEdge : IAsyncDisposable
{
    /// <summary>The tenant of URLs that have no <c>/t/TENANT</c> prefix.</summary>
    public const string Tenant = "open";

    /// <summary>The initial time of the fake clock.</summary>
    public static readonly DateTimeOffset Start = new(2026, 6, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-delivery-").FullName;
    private readonly TimeProvider _time;
    private readonly ImageUrlRules _rules;
    private readonly (string Key, string Value)[] _settings;
    private int _conversions;

    private CachingEdge(TimeProvider time, ImageUrlRules rules, (string Key, string Value)[] settings) =>
        (_time, _rules, _settings) = (time, rules, settings);

    public ImageUrlServer Server { get; private set; } = null!;

    public ScriptedOrigin Origin { get; private set; } = null!;

    /// <summary>The number of conversions, including those before a restart.</summary>
    public int Conversions => Volatile.Read(ref _conversions);

    public static Task<CachingEdge> StartAsync(params (string Key, string Value)[] settings) =>
        StartAsync(ImageUrlRules.Default, settings);

    public static Task<CachingEdge> StartAsync(ImageUrlRules rules, params (string Key, string Value)[] settings) =>
        StartAsync(new FakeTimeProvider(Start), rules, settings);

    public static async Task<CachingEdge> StartAsync(
        TimeProvider time, ImageUrlRules rules, params (string Key, string Value)[] settings)
    {
        var edge = new CachingEdge(time, rules, settings) { Origin = await ScriptedOrigin.StartAsync(time) };
        await edge.StartServerAsync();
        return edge;
    }

    /// <summary>Returns an unsigned image URL. The source is in Base64, so the edge receives it unchanged.</summary>
    public static string Url(string options, string source) => $"/unsafe/{options}/{Base64(source)}";

    public static string SignedUrl(string options, string source) =>
        ImageUrlServer.Sign($"/{options}/{Base64(source)}");

    public static string Base64(string text) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(text));

    public Task<ImageReply> GetAsync(string path, params (string Name, string Value)[] headers) =>
        ImageReply.ReadAsync(Server.GetAsync(path, headers));

    public Task<ImageReply> HeadAsync(string path) =>
        ImageReply.ReadAsync(Server.SendAsync(HttpMethod.Head, path, TestContext.Current.CancellationToken));

    public void Advance(int seconds) => ((FakeTimeProvider)_time).Advance(TimeSpan.FromSeconds(seconds));

    public async Task PurgeAsync(string tenant, string? source = null, string? tag = null) => Assert.NotNull(
        await Server.Edge.App.Services.GetRequiredService<ImageCache>().PurgeAsync(tenant, source, tag));

    /// <summary>Stops the edge and starts a new one with the same cache directory.</summary>
    public async Task RestartAsync()
    {
        await Server.DisposeAsync();
        await StartServerAsync();
    }

    /// <summary>Waits for the usage record of a response.</summary>
    public async Task<UsageRecord> GetUsageAsync(ImageReply reply)
    {
        var (job, usage) = (Guid.Parse(reply.Header("Millrace-Job")), Server.Edge.Usage);
        await Wait.UntilAsync(() => usage.Records.Any(record => record.Id == job), "usage is recorded");
        return Assert.Single(usage.Records, record => record.Id == job);
    }

    public Task UntilOriginRequestsAsync(int count) =>
        Wait.UntilAsync(() => Origin.Requests.Count >= count, $"the origin has received {count} requests");

    public Task UntilCacheFilesAsync(int count) => Wait.UntilAsync(
        () => Directory.GetFiles(_folder, "*", SearchOption.AllDirectories).Length >= count,
        $"the cache directory has {count} files");

    public async ValueTask DisposeAsync()
    {
        await Server.DisposeAsync();
        await Origin.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task StartServerAsync() => Server = await ImageUrlServer.StartAsync(
        (request, cancellationToken) =>
        {
            Interlocked.Increment(ref _conversions);
            return VersionEcho.ConvertAsync(request, cancellationToken);
        },
        services => services.AddSingleton(_time).AddSingleton(_rules),
        [
            ("Pictures:Cache:Folder", _folder), ("Pictures:Cache:FreeBytesMin", "0"), .. ImageUrlServer.SigningPair,
            .. _settings,
        ]);
}
