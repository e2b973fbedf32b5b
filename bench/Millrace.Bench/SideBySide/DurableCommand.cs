using System.CommandLine;
using System.Text.Json;
using Millrace.Harness.Load;

namespace Millrace.Bench.SideBySide;

/// <summary>
/// Compares durable jobs with interactive requests for the same photos and transform on one embedded service. Jobs are
/// timed from the first submission to the last completion, and verified afterwards.
/// </summary>
internal static class DurableCommand
{
    private const int WholeRounds = 8;
    private const int BriefRounds = 3;

    /// <summary>CPU time per job keeps falling for this many rounds, until JIT compilation has finished.</summary>
    private const int WarmUpRounds = 4;

    private const int Passes = 20;
    private const int Concurrency = 8;
    private const string Query = "width=300&format=jpeg&quality=80";
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan EndTimeout = TimeSpan.FromMinutes(2);

    private static readonly Option<int?> Rounds =
        BenchOptions.CreateCountOption("--rounds", "Number of rounds per variant", WholeRounds, BriefRounds);

    public static Command Create()
    {
        var command = new Command("durable", "Compare durable jobs with interactive requests.") { Rounds };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var paths = new BenchPaths(BenchOptions.GetRoot(parsed));
        var rounds = BenchOptions.Get(parsed, Rounds, WholeRounds, BriefRounds);
        BenchOptions.PrintTitle("Durable jobs", $"durable --rounds {rounds}");
        await using var server = await RunningServer.MillraceAsync(paths, Query, cancellationToken);
        using var load = new LoadGenerator(TimeProvider.System);
        using var jobs = new JobLoad(new Uri(server.Address, "/v1/jobs?" + Query));
        var photos = Photo.Jpegs(paths);
        var (interactive, durable) = (new Variant("interactive"), new Variant("durable"));
        for (var round = 1 - WarmUpRounds; round <= rounds; round++)
        {
            await interactive.RunAsync(
                server, () => RunInteractiveAsync(load, server, photos, cancellationToken), photos.Count);
            await durable.RunAsync(server, () => jobs.RunAsync(photos, cancellationToken), photos.Count);
            await jobs.VerifyAsync(cancellationToken);
            if (round != 0) continue;

            // Discard the warm-up rounds.
            interactive.Reset();
            durable.Reset();
        }
        Print(interactive, durable);
    }

    private static async Task<TimeSpan> RunInteractiveAsync(
        LoadGenerator load, RunningServer server, IReadOnlyList<Photo> photos, CancellationToken cancellationToken)
    {
        var run = await load.RunAsync(
            index => (server.Address, photos[index % photos.Count]), photos.Count * Passes, Concurrency,
            cancellationToken);
        return run.Elapsed;
    }

    private static void Print(Variant interactive, Variant durable)
    {
        var table = new Table("variant", "images/s", "vs. interactive", "CPU ms/image");
        foreach (var way in new[] { interactive, durable })
        {
            table.Add(
                way.Name, Statistics.Median(way.PerSecond), Statistics.Ratio(way.PerSecond, interactive.PerSecond),
                Statistics.Median(way.Cpu));
        }
        table.Print();
    }

    /// <summary>One variant under test, with its measurements.</summary>
    private sealed class Variant(string name)
    {
        public string Name { get; } = name;

        public List<double> PerSecond { get; } = [];

        public List<double> Cpu { get; } = [];

        public async Task RunAsync(RunningServer server, Func<Task<TimeSpan>> run, int photos)
        {
            var before = ProcessStats.GetCpuTime(server.ProcessId);
            var took = await run();
            PerSecond.Add(photos * Passes / took.TotalSeconds);
            Cpu.Add((ProcessStats.GetCpuTime(server.ProcessId) - before).TotalMilliseconds / (photos * Passes));
        }

        public void Reset()
        {
            PerSecond.Clear();
            Cpu.Clear();
        }
    }

    /// <summary>Submits jobs concurrently and waits for them to finish.</summary>
    private sealed class JobLoad(Uri address) : IDisposable
    {
        private readonly ApiClient _client = new();
        private Uri[] _jobs = [];

        public async Task<TimeSpan> RunAsync(IReadOnlyList<Photo> photos, CancellationToken cancellationToken)
        {
            var start = TimeProvider.System.GetTimestamp();
            var jobs = new Uri[photos.Count * Passes];
            var parallel = new ParallelOptions
            {
                MaxDegreeOfParallelism = Concurrency,
                CancellationToken = cancellationToken,
            };
            await Parallel.ForAsync(0, jobs.Length, parallel, async (number, cancelled) =>
                jobs[number] = await SubmitAsync(photos[number % photos.Count], cancelled));

            // Jobs finish in order, except for those that run concurrently, so only the last few are polled. Poll one
            // at a time, because polling is extra work that interactive requests do not cause.
            foreach (var job in jobs[^Concurrency..].Reverse()) await WaitForJobAsync(job, cancellationToken);
            var took = TimeProvider.System.GetElapsedTime(start);
            _jobs = jobs;
            return took;
        }

        /// <summary>Checks that every job of the last run succeeded.</summary>
        /// <exception cref="InvalidOperationException">A job has not succeeded although later jobs have.</exception>
        public async Task VerifyAsync(CancellationToken cancellationToken)
        {
            foreach (var job in _jobs)
            {
                if (!await HasEndedAsync(job, cancellationToken))
                    throw new InvalidOperationException($"Job {job} has not finished although later jobs have.");
            }
        }

        public void Dispose() => _client.Dispose();

        private async Task<Uri> SubmitAsync(Photo photo, CancellationToken cancellationToken)
        {
            var reply = await _client.SendAsync(address, null, photo.Bytes, cancellationToken);
            return new Uri(address, reply.EnsureSuccess().Location!);
        }

        private async Task WaitForJobAsync(Uri job, CancellationToken cancellationToken)
        {
            var start = TimeProvider.System.GetTimestamp();
            while (!await HasEndedAsync(job, cancellationToken))
            {
                if (TimeProvider.System.GetElapsedTime(start) > EndTimeout)
                    throw new InvalidOperationException($"Job {job} did not finish in {EndTimeout.TotalSeconds} s.");
                await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);
            }
        }

        private async Task<bool> HasEndedAsync(Uri job, CancellationToken cancellationToken)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, job);
            request.Headers.Accept.ParseAdd("application/json");
            using var json = JsonDocument.Parse((await _client.SendAsync(request, null, cancellationToken)).Body);
            return json.RootElement.GetProperty("state").GetString() switch
            {
                "succeeded" => true,
                "accepted" or "working" => false,
                var state => throw new InvalidOperationException($"Job {job} has the unexpected state '{state}'."),
            };
        }
    }
}
