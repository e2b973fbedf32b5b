using System.CommandLine;
using System.Globalization;
using Millrace.Bench.SideBySide;

namespace Millrace.Bench.Delivery;

/// <summary>
/// Benchmarks image URLs: parsing cost, cache hits compared with nginx serving the same files, cache misses compared
/// with POST conversions, and 1,000 concurrent requests for the same image.
/// </summary>
internal static class ImageUrlsCommand
{
    private const int WholeRounds = 8;
    private const int BriefRounds = 3;
    private const int Concurrency = 8;
    private const int IdenticalRequests = 1000;

    // Passes over the 24 photos. With these counts, a round takes about two seconds.
    private const int CacheHitPasses = 800;
    private const int CacheMissPasses = 15;

    // Maximum time for which the server caches its metrics page.
    private static readonly TimeSpan MetricsAge = TimeSpan.FromSeconds(1);

    // On two busy cores, the JIT compiler needs about 20 seconds to finish optimizing the server.
    private const int CacheHitWarmUpRounds = 14;
    private const int CacheMissWarmUpRounds = 3;

    private const string Query = "width=300&format=jpeg&quality=80";
    private const string Options = "w:300/f:jpg/q:80";

    private static readonly Option<int?> Rounds =
        BenchOptions.CreateCountOption("--rounds", "Number of rounds per server", WholeRounds, BriefRounds);

    public static Command Create()
    {
        const string Text = "Compare image URLs with nginx serving static files and with POST conversions.";
        var command = new Command("pictures", Text) { Rounds };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var paths = new BenchPaths(BenchOptions.GetRoot(parsed));
        var rounds = BenchOptions.Get(parsed, Rounds, WholeRounds, BriefRounds);
        BenchOptions.PrintTitle("Image URLs", $"pictures --rounds {rounds}");
        var photos = Photo.Jpegs(paths);
        await using var server = await RunningServer.MillraceAsync(paths, Query, cancellationToken);
        using var load = new LoadGenerator(TimeProvider.System);

        var kept = photos.Select(photo => GetUrl(server, photo)).ToArray();
        var files = new Dictionary<string, byte[]>();
        foreach (var (photo, url) in photos.Zip(kept))
            files[photo.Name] = await load.SendAsync(url, null, cancellationToken);
        await using var nginx = await RunningServer.NginxAsync(files, cancellationToken);
        await CompareAsync(
            [
                new(server, "Millrace, cache hits", index => (kept[index % kept.Length], null)),
                new(nginx, null, index => (new Uri(nginx.Address, photos[index % photos.Count].Name), null)),
            ],
            load, photos, CacheHitPasses, CacheHitWarmUpRounds, rounds, cancellationToken);
        await CompareAsync(
            [
                new(server, "Millrace, cache misses", CreateUncachedRequests(server, photos)),
                new(server, "Millrace, POST"),
            ],
            load, photos, CacheMissPasses, CacheMissWarmUpRounds, rounds, cancellationToken);
        await MeasureCoalescingAsync(server, photos[0], load, cancellationToken);
    }

    private static Uri GetUrl(RunningServer server, Photo photo, string more = "") =>
        new(server.Address, $"/unsafe/{Options}{more}/plain/local:///{photo.Name}");

    // Varying the WebP and AVIF quality changes the cache key without affecting the JPEG output.
    private static Func<int, (Uri, Photo?)> CreateUncachedRequests(RunningServer server, IReadOnlyList<Photo> photos)
    {
        var asked = -1;
        return index =>
        {
            var pass = Interlocked.Increment(ref asked) / photos.Count;
            var more = string.Create(CultureInfo.InvariantCulture, $"/fq:webp:{1 + pass % 100}:avif:{1 + pass / 100}");
            return (GetUrl(server, photos[index % photos.Count], more), null);
        };
    }

    private static async Task CompareAsync(
        MeasuredServer[] contestants, LoadGenerator load, IReadOnlyList<Photo> photos, int passes, int warmUpRounds,
        int rounds, CancellationToken cancellationToken)
    {
        for (var round = 1 - warmUpRounds; round <= rounds; round++)
        {
            foreach (var one in contestants) await one.RunAsync(load, photos, passes, Concurrency, cancellationToken);
            if (round == 0) Array.ForEach(contestants, one => one.Reset());
        }
        var table = new Table("server", "requests/s", "p50 ms", "p99 ms", "CPU ms/request", "mean KB out");
        foreach (var one in contestants)
        {
            table.Add(
                one.Name, Statistics.Median(one.PerSecond), Statistics.Median(one.Median), Statistics.Median(one.P99),
                Milli(Statistics.Median(one.Cpu)), one.KilobytesOut);
        }
        var (ours, other) = (contestants[0], contestants[1]);
        table.Add(
            "ratio, first to second", Statistics.Ratio(ours.PerSecond, other.PerSecond),
            Statistics.Ratio(ours.Median, other.Median), Statistics.Ratio(ours.P99, other.P99),
            Statistics.Ratio(ours.Cpu, other.Cpu), "");
        table.Print();
    }

    private static string Milli(double number) => number.ToString("0.000", CultureInfo.InvariantCulture);

    private static async Task MeasureCoalescingAsync(
        RunningServer server, Photo photo, LoadGenerator load, CancellationToken cancellationToken)
    {
        var url = GetUrl(server, photo, "/bl:1");
        var before = await ConversionsAsync(server, load, cancellationToken);
        var run = await load.RunAsync(_ => (url, null), IdenticalRequests, IdenticalRequests, cancellationToken);
        await Task.Delay(MetricsAge, TimeProvider.System, cancellationToken);
        var made = await ConversionsAsync(server, load, cancellationToken) - before;
        var table = new Table("concurrent identical requests", "conversions", "total ms");
        table.Add(IdenticalRequests, made, run.Elapsed.TotalMilliseconds);
        table.Print();
    }

    // Returns the total number of conversions that the kernels have performed.
    private static async Task<long> ConversionsAsync(
        RunningServer server, LoadGenerator load, CancellationToken cancellationToken)
    {
        const string Name = "millrace_worker_conversion_duration_seconds_count{";
        var page = await load.SendAsync(new Uri(server.Address, "/metrics"), null, cancellationToken);
        return System.Text.Encoding.UTF8.GetString(page).Split('\n')
            .Where(line => line.StartsWith(Name, StringComparison.Ordinal))
            .Sum(line => long.Parse(line[(line.LastIndexOf(' ') + 1)..], CultureInfo.InvariantCulture));
    }
}
