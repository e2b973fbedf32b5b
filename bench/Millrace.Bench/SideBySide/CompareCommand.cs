using System.CommandLine;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using NetVips;

namespace Millrace.Bench.SideBySide;

/// <summary>Compares Millrace with three other servers across several workloads and concurrency levels.</summary>
internal static class CompareCommand
{
    private const int WholeRounds = 5;
    private const int BriefRounds = 1;
    private const int WholeSeconds = 4;
    private const int BriefSeconds = 1;
    private const int RequestsMin = 8;

    // The first warm-up must cover JIT compilation. Later workloads differ only in native code and need less.
    private const int FirstWarmUp = 2400;
    private const int LaterWarmUp = 16;

    private static readonly Option<int[]> Concurrencies = new("--concurrency")
    {
        Description = "Numbers of concurrent requests to test.",
        AllowMultipleArgumentsPerToken = true,
        DefaultValueFactory = _ => [1, 8, 64],
    };

    private static readonly Option<int?> Rounds =
        BenchOptions.CreateCountOption("--rounds", "Number of rounds per server", WholeRounds, BriefRounds);

    private static readonly Option<int?> Seconds =
        BenchOptions.CreateCountOption(
            "--seconds", "Approximate duration of one round per server", WholeSeconds, BriefSeconds);

    private static readonly Option<string[]> Jobs = new("--job")
    {
        Description = "Run only the workloads whose name contains this text. Default: all.",
        AllowMultipleArgumentsPerToken = true,
    };

    public static Command Create()
    {
        const string Text = "Compare Millrace with bare ASP.NET + NetVips, node + sharp and ipx on eight workloads.";
        var command = new Command("compare", Text) { Rounds, Seconds, Jobs, Concurrencies };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var paths = new BenchPaths(BenchOptions.GetRoot(parsed));
        var rounds = BenchOptions.Get(parsed, Rounds, WholeRounds, BriefRounds);
        var seconds = BenchOptions.Get(parsed, Seconds, WholeSeconds, BriefSeconds);
        var wanted = parsed.GetValue(Jobs) ?? [];
        BenchOptions.PrintTitle("Compare", $"compare --rounds {rounds} --seconds {seconds}");
        await using var millrace = await RunningServer.MillraceAsync(paths, "", cancellationToken);
        await using var bare = await RunningServer.BareAsync(paths, optimise: true, cancellationToken);
        var settings = new SharpSettings(Processes: 2, Threads: 1, Fast: true);
        await using var sharp = await RunningServer.SharpAsync(paths, optimise: true, settings, cancellationToken);
        var jobs = CompareJob.All(paths);
        var photos = jobs.SelectMany(job => job.Photos).Distinct();
        await using var ipx = await RunningServer.IpxAsync(paths, photos, settings.Processes, cancellationToken);
        RunningServer[] servers = [millrace, bare, sharp, ipx];
        using var load = new LoadGenerator(TimeProvider.System);
        var warmUp = FirstWarmUp;
        foreach (var job in jobs)
        {
            if (wanted.Length > 0 && !wanted.Any(part => job.Name.Contains(part, StringComparison.Ordinal))) continue;
            var results = new List<OutputQuality>();
            foreach (var server in servers)
                results.Add(await WarmUpAsync(job, server, load, warmUp, cancellationToken));
            warmUp = LaterWarmUp;
            await CompareAsync(
                job, results, load, rounds, TimeSpan.FromSeconds(seconds), parsed.GetValue(Concurrencies)!,
                cancellationToken);
        }
    }

    private static async Task CompareAsync(
        CompareJob job, List<OutputQuality> results, LoadGenerator load, int rounds, TimeSpan length,
        int[] concurrencies,
        CancellationToken cancellationToken)
    {
        RunningServer[] servers = [.. results.Select(result => result.Server)];
        var table = new Table(
            "server", "concurrency", "requests/s", "vs. Millrace", "p50 ms", "p99 ms", "CPU ms/request", "RSS MB",
            "KB out", "SSIM");
        foreach (var concurrency in concurrencies)
        {
            var figures = servers.ToDictionary(server => server, _ => new CompareResults());
            var first = Math.Max(RequestsMin, concurrency);
            var trial = await new CompareResults()
                .RunAsync(job, servers[0], load, first, concurrency, cancellationToken);
            var requests = Math.Max(RequestsMin, (int)(trial.PerSecond * length.TotalSeconds));
            for (var round = 0; round < rounds; round++)
            {
                foreach (var server in servers)
                    await figures[server].RunAsync(job, server, load, requests, concurrency, cancellationToken);
            }
            foreach (var (server, kilobytes, likeness) in results)
            {
                var (one, ours) = (figures[server], figures[servers[0]]);
                table.Add(
                    server.Name, concurrency, Statistics.Median(one.PerSecond),
                    Statistics.Ratio(one.PerSecond, ours.PerSecond), Statistics.Median(one.Median),
                    Statistics.Median(one.P99), Statistics.Median(one.Cpu), Statistics.Median(one.Megabytes),
                    kilobytes, likeness);
            }
        }
        Console.Out.WriteLine($"{job.Name}, width {job.Width}, {job.Photos.Count} images; {DescribeFloor(job)}\n");
        table.Print();
    }

    /// <summary>Warms up the server, then converts each photo once to measure size and similarity.</summary>
    private static async Task<OutputQuality> WarmUpAsync(
        CompareJob job, RunningServer server, LoadGenerator load, int requests, CancellationToken cancellationToken)
    {
        await load.RunAsync(i => job.Request(server, i), requests, 8, cancellationToken);
        var results = new List<byte[]>();
        for (var i = 0; i < job.Photos.Count; i++)
        {
            var (address, photo) = job.Request(server, i);
            results.Add(await load.SendAsync(address, photo, cancellationToken));
        }
        return new OutputQuality(
            server, results.Average(result => result.Length / 1000.0), job.ComputeMeanSimilarity(results));
    }

    /// <summary>Describes the time that libvips needs only to decode at the smallest scale and to encode.</summary>
    private static string DescribeFloor(CompareJob job)
    {
        const int passes = 5;
        var least = job.Photos.Select(photo =>
        {
            using var small = Image.ThumbnailBuffer(photo.Bytes, job.Width).CopyMemory();
            return Enumerable.Repeat(photo, passes).Min(source => MeasureFloor(source, small, job));
        });
        return FormattableString.Invariant($"libvips needs {least.Average():0.0} CPU ms only to decode and encode");
    }

    private static double MeasureFloor(Photo photo, Image small, CompareJob job)
    {
        var header = HeaderProbe.Read(photo.Bytes).Header!;
        var shrink = DecodeSize.GetShrinkFactor(header, new Transform { Width = job.Width });
        var before = Environment.CpuUsage.TotalTime;
        using var opened = Image.NewFromBuffer(photo.Bytes, shrink == 1 ? "" : $"shrink={shrink}");
        using var decoded = opened.CopyMemory();
        _ = small.WriteToBuffer($".{job.Format}[Q=80]");
        return (Environment.CpuUsage.TotalTime - before).TotalMilliseconds;
    }

    /// <summary>The mean size of a server's results and their similarity to a linear-light reference resize.</summary>
    private sealed record OutputQuality(RunningServer Server, double Kilobytes, double Likeness);
}
