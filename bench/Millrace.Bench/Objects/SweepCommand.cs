using System.CommandLine;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Bench.Identity;
using Millrace.Bench.SideBySide;
using Millrace.Core.Objects;
using Millrace.Edge.Api.Jobs;
using Millrace.Edge.Dispatch;
using Millrace.Queue.Sqlite;

namespace Millrace.Bench.Objects;

/// <summary>
/// Measures how many expired durable jobs an edge deletes per second, sequentially and with the default concurrency,
/// and how the sweep affects request latency.
/// </summary>
internal static class SweepCommand
{
    private const int WholeJobs = 20_000;
    private const int BriefJobs = 2_000;
    private const int RequestsPerRound = 200;
    private const int Callers = 2;

    // A local Swift server handles only a few hundred requests per second.
    private const int S3Divisor = 20;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private static readonly Option<int?> Jobs =
        BenchOptions.CreateCountOption("--jobs", "Number of expired jobs (divided by 20 for S3)", WholeJobs, BriefJobs);

    public static Command Create()
    {
        var command = new Command("sweep", "Measure the deletion of expired durable jobs from files and S3.") { Jobs };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var jobs = BenchOptions.Get(parsed, Jobs, WholeJobs, BriefJobs);
        BenchOptions.PrintTitle("Sweep of expired jobs", $"sweep --jobs {jobs}");

        // Avoid /tmp, which may be a RAM-backed file system.
        var folder = Directory.CreateDirectory(Path.Combine(BenchOptions.GetRoot(parsed), "artifacts", "bench-sweep"));
        try
        {
            await using (var files = ExpiredJobStore.OpenFiles(Path.Combine(folder.FullName, "objects")))
                await MeasureAsync(files, folder, jobs, cancellationToken);
            var swift = Path.Combine(folder.FullName, "swift");
            await using (var s3 = await ExpiredJobStore.OpenS3Async(swift, cancellationToken))
                await MeasureAsync(s3, folder, jobs / S3Divisor, cancellationToken);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task MeasureAsync(
        ExpiredJobStore store, DirectoryInfo folder, int jobs, CancellationToken cancellationToken)
    {
        var table = new Table(
            "store", "concurrency", "deleted, jobs/s", "median request during sweep, ms", "without sweep, ms");
        foreach (var atOnce in new[] { 1, new JobsOptions().SweepCallsMax })
        {
            await store.FillAsync(jobs, cancellationToken);
            using var load = new LoadGenerator(TimeProvider.System);
            await using var edge = await StartAsync(store.Store, folder, atOnce, cancellationToken);

            // Warm up, then measure the baseline in the second or so before the first sweep.
            await edge.RunAsync(load, [BenchEdge.FakeImage], RequestsPerRound, Callers, false, cancellationToken);
            await edge.RunAsync(load, [BenchEdge.FakeImage], RequestsPerRound, Callers, true, cancellationToken);
            var without = Statistics.Median(edge.Milliseconds);
            edge.Milliseconds.Clear();
            await WaitForSweepAsync(store, cancellationToken);
            var start = TimeProvider.System.GetTimestamp();
            while (await store.HasJobsAsync(cancellationToken))
                await edge.RunAsync(load, [BenchEdge.FakeImage], RequestsPerRound, Callers, true, cancellationToken);
            var seconds = TimeProvider.System.GetElapsedTime(start).TotalSeconds;
            table.Add(store.Name, atOnce, jobs / seconds, Statistics.Median(edge.Milliseconds), without);
        }
        table.Print();
    }

    // Detects the start of the sweep, which deletes the first tenant's newest job first.
    private static async Task WaitForSweepAsync(ExpiredJobStore store, CancellationToken cancellationToken)
    {
        var first = await FirstAsync(store, cancellationToken);
        while (await FirstAsync(store, cancellationToken) == first)
            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);
    }

    private static async Task<ObjectKey?> FirstAsync(ExpiredJobStore store, CancellationToken cancellationToken)
    {
        await foreach (var head in store.Store.ListAsync("jobs/", null, cancellationToken)) return head.Key;
        return null;
    }

    private static Task<BenchEdge> StartAsync(
        IObjectStore store, DirectoryInfo folder, int atOnce, CancellationToken cancellationToken) =>
        BenchEdge.StartAsync(
            "edge", null, cancellationToken,
            add: services => services.AddSingleton(store).AddSqliteQueue().AddEdgeDispatch().AddEdgeJobs(),
            settings:
            [
                ("Queue:Sqlite:Folder", Path.Combine(folder.FullName, "queue")),
                ("Edge:Jobs:SweepInterval", "00:00:04"), ("Edge:Jobs:SweepCallsMax", $"{atOnce}"),
            ]);
}
