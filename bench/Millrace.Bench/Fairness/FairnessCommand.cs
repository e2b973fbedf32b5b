using System.Collections.Concurrent;
using System.CommandLine;
using System.Net;
using Millrace.Bench.SideBySide;
using Millrace.Core.Plans;

namespace Millrace.Bench.Fairness;

/// <summary>
/// Measures well-behaved tenants with and without a greedy tenant. In one case the greedy tenant sends ten times its
/// rate limit. In the other it has no rate limit and saturates the edge.
/// </summary>
internal static class FairnessCommand
{
    private const int Others = 8;
    private const int Hog = Others;
    private const double PerSecond = 25;
    private const double HogPerSecond = 500;
    private const int WholeRounds = 6;
    private const int BriefRounds = 2;
    private const int WholeSeconds = 10;
    private const int BriefSeconds = 3;
    private const int KernelCount = 8;
    private static readonly TimeSpan Conversion = TimeSpan.FromMilliseconds(20);

    private static readonly Option<int?> Rounds = BenchOptions.CreateCountOption(
        "--rounds", "Number of rounds; each runs with and without the greedy tenant", WholeRounds, BriefRounds);

    public static Command Create()
    {
        const string Text = "Measure how a tenant that sends ten times its rate limit affects other tenants.";
        var command = new Command("fairness", Text) { Rounds };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var rounds = BenchOptions.Get(parsed, Rounds, WholeRounds, BriefRounds);
        var span = TimeSpan.FromSeconds(BenchOptions.IsShort(parsed) ? BriefSeconds : WholeSeconds);
        BenchOptions.PrintTitle("Fairness", $"fairness --rounds {rounds}");
        Console.Out.WriteLine(FormattableString.Invariant(
            $"{Others} tenants send {PerSecond}/s each and one sends {HogPerSecond}/s. The edge uses a stub for ")
            + FormattableString.Invariant($"{KernelCount} kernels at {Conversion.TotalMilliseconds} ms per image ")
            + "(400/s). This process generates the load.\n");
        var table = new Table(
            "edge", "greedy tenant", "others sent", "succeeded", "vs. baseline", "p50 ms", "p99 ms", "greedy: 200",
            "429", "503", "429 p50 ms", "p99 ms", "server-side p50 ms", "p99 ms");
        await CompareAsync("rate limit of 50/s", RateLimited, [], rounds, span, table, cancellationToken);
        (string, string)[] small = [("Edge:Admission:RequestsMax", "64"), ("Edge:Admission:Lanes", "8")];
        await CompareAsync("no rate limit, 64 slots", NoLimits, small, rounds, span, table, cancellationToken);
        table.Print();
    }

    private static TenantLimits RateLimited(int tenant) =>
        BenchTenants.Limits with { RequestsPerSecond = HogPerSecond / 10, Burst = 50, InFlight = 50 };

    // All tenants have the same quota, like tenants on the same plan.
    private static TenantLimits NoLimits(int tenant) => BenchTenants.Limits with { InFlight = 1_000 };

    private static async Task CompareAsync(
        string name, Func<int, TenantLimits> limits, (string, string)[] settings, int rounds, TimeSpan span,
        Table table, CancellationToken cancellationToken)
    {
        using var kernels = new SlowConverter(KernelCount, Conversion);
        var tenants = new BenchTenants(Others + 1, limits);
        var refusals = new ConcurrentQueue<double>();
        await using var edge = await BenchEdge.StartAsync(tenants, kernels, refusals, settings, cancellationToken);
        using var load = new LoadGenerator(TimeProvider.System);
        var without = new TenantLoads(load, edge.Address);
        var with = new TenantLoads(load, edge.Address);
        for (var round = -1; round < rounds; round++)
        {
            await without.RunAsync(span, isGreedy: false, cancellationToken);
            await with.RunAsync(span, isGreedy: true, cancellationToken);
            if (round >= 0) continue;

            // The first round is a warm-up.
            without.Reset();
            with.Reset();
            refusals.Clear();
        }
        without.Add(table, name, "no", without, []);
        with.Add(table, name, "yes", without, refusals);
    }

    /// <summary>The load of the well-behaved tenants and the greedy tenant.</summary>
    private sealed class TenantLoads(LoadGenerator load, Uri address)
    {
        private readonly List<MeasuredRequest> _others = [];
        private readonly List<MeasuredRequest> _greedy = [];

        private double Goodput => (double)GetLatencies(_others, HttpStatusCode.OK).Count / _others.Count;

        public async Task RunAsync(TimeSpan span, bool isGreedy, CancellationToken cancellationToken)
        {
            var others = Task.WhenAll(Enumerable.Range(0, Others).Select(tenant => SendAsync(tenant, PerSecond)));
            if (isGreedy) _greedy.AddRange(await SendAsync(Hog, HogPerSecond));
            foreach (var requests in await others) _others.AddRange(requests);

            Task<IEnumerable<MeasuredRequest>> SendAsync(int tenant, double perSecond) => load.RunAtRateAsync(
                address, BenchTenants.GetKey(tenant), BenchEdge.FakeImage.Bytes, perSecond, span, cancellationToken);
        }

        public void Reset()
        {
            _others.Clear();
            _greedy.Clear();
        }

        public void Add(
            Table table, string edge, string beside, TenantLoads without, IReadOnlyCollection<double> atTheEdge)
        {
            var times = GetLatencies(_others, HttpStatusCode.OK);
            var served = GetLatencies(_greedy, HttpStatusCode.OK);
            var refused = GetLatencies(_greedy, HttpStatusCode.TooManyRequests);
            var unavailable = GetLatencies(_greedy, HttpStatusCode.ServiceUnavailable);
            table.Add(
                edge, beside, _others.Count, times.Count, Goodput / without.Goodput,
                Statistics.Median(times), Statistics.Quantile(times, 0.99), served.Count,
                refused.Count, unavailable.Count, Statistics.Median(refused),
                Statistics.Quantile(refused, 0.99), Statistics.Median(atTheEdge), Statistics.Quantile(atTheEdge, 0.99));
        }

        private static List<double> GetLatencies(List<MeasuredRequest> requests, HttpStatusCode status) =>
            [.. requests.Where(request => request.Status == (int)status).Select(request => request.Milliseconds)];
    }
}
