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
/// Durable jobs whose time is over that one edge deletes each second, by default and one at a time; and what callers of
/// the same edge notice of it.
/// </summary>
internal static class SweepCommand
{
    private const int WholeJobs = 20_000;
    private const int BriefJobs = 2_000;
    private const int RequestsARound = 200;
    private const int Callers = 2;

    // Swift on this machine takes some hundred requests a second.
    private const int S3Share = 20;
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(50);

    private static readonly Option<int?> Jobs =
        BenchOptions.Count("--jobs", "Expired jobs in files; over S3 a twentieth of them", WholeJobs, BriefJobs);

    public static Command Create()
    {
        var command = new Command("sweep", "Expired durable jobs that an edge clears, in files and over S3.") { Jobs };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var jobs = BenchOptions.Get(parsed, Jobs, WholeJobs, BriefJobs);
        BenchOptions.PrintTitle("Sweep of expired jobs", $"sweep --jobs {jobs}");

        // Not in /tmp, which may be memory.
        var folder = Directory.CreateDirectory(Path.Combine(BenchOptions.RootOf(parsed), "artifacts", "bench-sweep"));
        try
        {
            await using (var files = SweptStore.OpenFiles(Path.Combine(folder.FullName, "objects")))
                await MeasureAsync(files, folder, jobs, cancellationToken);
            var swift = Path.Combine(folder.FullName, "swift");
            await using (var s3 = await SweptStore.OpenS3Async(swift, cancellationToken))
                await MeasureAsync(s3, folder, jobs / S3Share, cancellationToken);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task MeasureAsync(
        SweptStore store, DirectoryInfo folder, int jobs, CancellationToken cancellationToken)
    {
        var table = new Table(
            "store", "jobs in hand at once", "cleared, jobs/s", "a request beside it, ms (median)", "without, ms");
        foreach (var atOnce in new[] { 1, new JobsOptions().SweepCallsMax })
        {
            await store.FillAsync(jobs, cancellationToken);
            using var load = new LoadGenerator(TimeProvider.System);
            await using var edge = await StartAsync(store.Store, folder, atOnce, cancellationToken);

            // Until the first sweep, a second or so; the round before it warms up.
            await edge.RunAsync(load, [BenchEdge.Picture], RequestsARound, Callers, false, cancellationToken);
            await edge.RunAsync(load, [BenchEdge.Picture], RequestsARound, Callers, true, cancellationToken);
            var without = Figures.Median(edge.Milliseconds);
            edge.Milliseconds.Clear();
            await BeginsAsync(store, cancellationToken);
            var start = TimeProvider.System.GetTimestamp();
            while (await store.HasJobsAsync(cancellationToken))
                await edge.RunAsync(load, [BenchEdge.Picture], RequestsARound, Callers, true, cancellationToken);
            var seconds = TimeProvider.System.GetElapsedTime(start).TotalSeconds;
            table.Add(store.Name, atOnce, jobs / seconds, Figures.Median(edge.Milliseconds), without);
        }
        table.Print();
    }

    // The newest job of the first tenant goes first.
    private static async Task BeginsAsync(SweptStore store, CancellationToken cancellationToken)
    {
        var first = await FirstAsync(store, cancellationToken);
        while (await FirstAsync(store, cancellationToken) == first)
            await Task.Delay(Look, TimeProvider.System, cancellationToken);
    }

    private static async Task<ObjectKey?> FirstAsync(SweptStore store, CancellationToken cancellationToken)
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
