using System.Collections.Concurrent;
using Millrace.Urls;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Runs seeded random steps against an edge and its origin, and records the events for the model.</summary>
internal sealed class CacheHistory
{
    private const int SourceTtl = 20;
    private const int StaleOnError = 300;

    private static readonly ModelPolicy[] Policies =
    [
        new(null, SourceTtl, 0, StaleOnError),
        new("max-age=0", 0, 0, StaleOnError),
        new("max-age=60", 60, 0, StaleOnError),
        new("max-age=3600", 3600, 0, StaleOnError),
        new("max-age=30, stale-while-revalidate=60", 30, 60, StaleOnError),
        new("max-age=30, stale-if-error=40", 30, 0, 40),
        new("max-age=60, must-revalidate", 60, 0, 0),
        new("max-age=3600, s-maxage=30", 30, 0, 0),
        new("no-cache", 0, 0, 0),
        new("private, max-age=60", 0, 0, 0),
    ];

    // The origin cannot tell which tenant a fetch is for, so each source belongs to one tenant.
    private static readonly (string Tenant, string Name)[] Sources =
        [("anna", "a.png"), ("anna", "b.png"), ("bob", "c.png")];

    private static readonly (int Width, string? Tag)[] Variants = [(20, null), (20, "red"), (21, "red"), (21, "blue")];
    private static readonly int[] Advances = [5, 15, 25, 45, 70, 120, 400];

    private readonly ConcurrentQueue<ModelEvent> _events = new();
    private readonly Random _random;
    private readonly FetchAwareClock _clock;
    private readonly CachingEdge _edge;
    private int _version;

    private CacheHistory(int seed, FetchAwareClock clock, CachingEdge edge) =>
        (_random, _clock, _edge) = (new Random(seed), clock, edge);

    public static async Task<IReadOnlyList<ModelEvent>> RunAsync(int seed, int steps)
    {
        var clock = new FetchAwareClock();
        await using var edge = await CachingEdge.StartAsync(
            clock, ImageUrlRules.Default,
            ("Pictures:Cache:SourceTtl", $"{TimeSpan.FromSeconds(SourceTtl)}"),
            ("Pictures:Cache:StaleOnError", $"{TimeSpan.FromSeconds(StaleOnError)}"),
            ("Pictures:Sources:Timeout", $"{FetchAwareClock.FetchTimeout}"),
            ("Pictures:Sources:Rest", "00:00:00.010"));
        var history = new CacheHistory(seed, clock, edge);
        edge.Origin.Responding = history.RecordOriginResponse;
        foreach (var (_, name) in Sources) await history.ChangeAsync(name);
        for (var step = 0; step < steps; step++)
        {
            await history.StepAsync();
            await history.RequestAsync();
        }
        return [.. history._events];
    }

    private Task StepAsync()
    {
        var (tenant, name) = Pick(Sources);
        return _random.Next(100) switch
        {
            < 25 => ChangeAsync(name),
            < 32 => ApplyAsync($"Delete {name}", () => _edge.Origin.Delete(name)),
            < 47 => PurgeAsync(Pick<ModelEvent.Purged>(
                [new(tenant, null, null), new(tenant, name, null), new(tenant, null, "red"),
                    new(tenant, null, "blue")])),
            < 52 => RestartAsync(),
            < 59 => ApplyAsync("The origin fails", () => _edge.Origin.IsFailing = true),
            < 72 => ApplyAsync("The origin works", () => _edge.Origin.IsFailing = false),
            _ => ApplyAsync("Time passes", () => { }, Pick(Advances)),
        };
    }

    private Task ChangeAsync(string name)
    {
        var file = OriginFile.Image(++_version, Pick(Policies).Header);
        return ApplyAsync($"Change {name} to version {_version}", () => _edge.Origin.Put(name, file));
    }

    private async Task PurgeAsync(ModelEvent.Purged purge)
    {
        await ApplyAsync("Purge", () => _events.Enqueue(purge));
        await _edge.PurgeAsync(purge.Tenant, purge.Source is null ? null : _edge.Origin.Url(purge.Source), purge.Tag);
    }

    private async Task RestartAsync()
    {
        await ApplyAsync("Restart", () => { });
        await _edge.RestartAsync();
    }

    // Every step takes at least a second, so that a confirmation without a lifetime covers only its own step.
    private async Task ApplyAsync(string description, Action change, int seconds = 1)
    {
        await _edge.Server.Edge.Measured.UntilGaugeAsync("millrace.pictures.works", 0);
        await _clock.RunBetweenFetchesAsync(() =>
        {
            _edge.Advance(seconds);
            _events.Enqueue(new ModelEvent.Note($"{_clock.Seconds} s: {description}"));
            change();
        });
    }

    private async Task RequestAsync()
    {
        var urls = Enumerable.Range(0, _random.Next(1, 7)).Select(_ => PickUrl()).ToArray();
        var replies = await Task.WhenAll(urls.Select(GetAsync));
        // Concurrent requests have no order, so a 404 restricts only the requests of later steps.
        foreach (var (url, reply) in urls.Zip(replies).OrderBy(each => each.Second.Status))
            _events.Enqueue(ToEvent(url, reply));
    }

    private ModelEvent ToEvent(ModelUrl url, ImageReply reply)
    {
        if (reply.Status == 404) return new ModelEvent.NotFound(url.Source);
        if (reply.Status == 502) return new ModelEvent.Note($"502 for {url}");
        var served = new ModelEvent.Served(url, reply.Version, _clock.Seconds);
        Assert.Contains($"width={url.Width}", reply.Text, StringComparison.Ordinal);
        return served;
    }

    private Task<ImageReply> GetAsync(ModelUrl url)
    {
        var options = $"w:{url.Width}" + (url.Tag is null ? "" : $"/ct:{url.Tag}");
        return _edge.GetAsync($"/t/{url.Tenant}" + CachingEdge.Url(options, _edge.Origin.Url(url.Source)));
    }

    private void RecordOriginResponse(string name, int status, OriginFile? file)
    {
        if (status == 503) _events.Enqueue(new ModelEvent.OriginFailed());
        if (status >= 400) return;
        var policy = Policies.Single(each => each.Header == file!.CacheControl);
        _events.Enqueue(new ModelEvent.Confirmed(name, VersionEcho.GetVersion(file!.Bytes), policy, _clock.Seconds));
    }

    private ModelUrl PickUrl()
    {
        var ((tenant, name), (width, tag)) = (Pick(Sources), Pick(Variants));
        return new(tenant, name, width, tag);
    }

    private T Pick<T>(T[] items) => items[_random.Next(items.Length)];
}
