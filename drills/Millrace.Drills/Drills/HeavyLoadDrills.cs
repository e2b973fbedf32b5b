using System.Globalization;
using System.Security.Cryptography;
using Millrace.Drills.Checkers;
using Millrace.Drills.Faults;
using Millrace.Drills.History;
using Millrace.Drills.Loading;
using Millrace.Drills.Running;
using Millrace.Harness.Load;

namespace Millrace.Drills.Drills;

/// <summary>Drills that inject faults into a warm region under a heavy load.</summary>
internal static class HeavyLoadDrills
{
    private const string Query = "width=300&format=jpeg";
    private const int Concurrency = 16;

    // This number has no common factor with that of the tenants, so every tenant uploads.
    private const int JobsPerUpload = 9;
    private const double KilledSlowestSeconds = 3;

    // Detecting a paused node and electing a new leader takes up to 11 s. The workers then clear the backlog.
    private const double PausedSlowestSeconds = 14.5;

    public static IReadOnlyList<Drill> All { get; } =
    [
        new("failover", "At half of the region's capacity, up to 100 requests per second, no request fails. None takes "
            + "more than 3 s when the queue leader is killed, or more than 14.5 s when it is paused.", FailOverAsync)
        {
            // The other drills log six lines per request, which costs too much CPU time at this rate.
            HasPackagedSettings = true,
            WarmUpAsync = DrillRegion.WarmUpFullyAsync,
            Load = new()
            {
                ConversionsPerSecond = 100, JobsPerSecond = 0, Tenants = 50, UsesSmallestPhoto = true, IsStrict = true,
                InFlightMax = 2000, Timeout = TimeSpan.FromSeconds(15),
            },
            Limits = new() { GapMax = TimeSpan.FromSeconds(PausedSlowestSeconds) },
            Checks = static (_, facts) => CheckLatencies(facts),
        },
        new("convert-faults", "When the queue leader and a worker are killed and an edge is stopped during 2,000 "
            + "conversions, no request fails and no ticket is overtaken.", ConvertAsync)
        {
            WarmUpAsync = DrillRegion.WarmUpFullyAsync,
            Load = new()
            {
                ConversionsPerSecond = 1, JobsPerSecond = 0, Tenants = 8, IsStrict = true,
                Timeout = TimeSpan.FromSeconds(30),
            },
            Checks = static (_, facts) => [CheckStrictOrder(facts)],
        },
        new("job-faults", "When the queue leader, a worker, a storage node and an edge are killed during a burst of "
            + "durable jobs and uploads, every job succeeds once, with the bytes of an interactive conversion, and "
            + "sends its webhook. Every upload sends its event, and its size is prepared once.",
            SubmitAsync)
        {
            WantsStoreNodes = true,
            WantsWebhooks = true,
            WarmUpAsync = DrillRegion.WarmUpFullyAsync,
            Load = new() { ConversionsPerSecond = 1, JobsPerSecond = 0, Tenants = 8 },
            Limits = DrillLimits.DurabilityOnly,
            Checks = static (_, facts) =>
                [JobRequestChecker.Check(facts), WebhookChecker.Check(facts), UploadEventChecker.Check(facts)],
        },
    ];

    /// <summary>Converts every photo of the corpus once, and records the results as the expected ones.</summary>
    public static async Task<IReadOnlyList<TestImage>> ConvertCorpusAsync(DrillContext context, string query)
    {
        var images = Enumerable.Range(0, context.Region.Photos.Count)
            .Select(number => new TestImage($"corpus-{number}", context.Region.Photos[number], query)).ToList();
        foreach (var image in images)
        {
            var reply = await context.Conversions.ConvertAsync(context.Callers[0], image);
            if (reply.Status != 200) throw new InvalidOperationException($"{image.Name}: {reply.Status} {reply.Code}");
            var hash = Convert.ToHexStringLower(SHA256.HashData(reply.Body));
            context.History.Append(
                new() { F = Operation.Oracle, Image = image.Name, Sha256 = hash, Type = EntryType.Ok });
        }
        return images;
    }

    private static async Task FailOverAsync(DrillContext context, CancellationToken cancellationToken)
    {
        const double downSeconds = 15;
        await context.InjectAsync(await QueueDrills.KillLeaderAsync(context), downSeconds, cancellationToken);
        await context.WaitAsync(10, cancellationToken);
        await context.InjectAsync(await QueueDrills.PauseLeaderAsync(context), downSeconds, cancellationToken);
    }

    private static IEnumerable<CheckResult> CheckLatencies(HistoryIndex facts)
    {
        const double nsPerSecond = 1e9;
        var pausedNs = facts.GetEntries(Operation.Fault).Last(entry => entry.Type is EntryType.Invoke).TNs;
        // A request that starts shortly before the pause can still be in flight when the pause begins.
        var seconds = RequestSpan.From(facts, Operation.Convert).ToLookup(
            span => span.ToNs >= pausedNs && pausedNs - span.FromNs < KilledSlowestSeconds * nsPerSecond,
            span => (span.ToNs - span.FromNs) / nsPerSecond);
        return
        [
            Check("leader killed", seconds[false].Max(), KilledSlowestSeconds),
            Check("leader paused", seconds[true].Max(), PausedSlowestSeconds),
        ];

        static CheckResult Check(string name, double slowest, double limit) => CheckResult.Expect(
            name, slowest <= limit,
            string.Create(CultureInfo.InvariantCulture, $"the slowest request took {slowest:0.0} s (limit {limit})"));
    }

    private static async Task ConvertAsync(DrillContext context, CancellationToken cancellationToken)
    {
        const string edge = "edge-3";
        var (region, load) = (context.Region, new ClosedLoop(Concurrency, context.Time));
        await RunCorpusAsync(context, load, 2000, (_, caller, image) => context.Conversions.ConvertAsync(caller, image),
            async () =>
            {
                await InjectAsync(context, load, await QueueDrills.KillLeaderAsync(context), 300..800);
                await InjectAsync(context, load, new KillFault(region.Role("worker-1")), 1100..1400);
                await InjectAsync(context, load, new RestartFault(edge, () => region.RestartAsync(edge)), 1600..1600);
            },
            cancellationToken);
    }

    private static CheckResult CheckStrictOrder(HistoryIndex facts)
    {
        var order = OrderChecker.Check(facts, isStrict: true);
        return CheckResult.Expect("strict order", order.State is CheckState.Holds, order.Text);
    }

    private static async Task SubmitAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var (region, load, tenth) = (context.Region, new ClosedLoop(Concurrency, context.Time), context.JobCount / 10);
        await RunCorpusAsync(context, load, context.JobCount, SendAsync,
            async () =>
            {
                var leader = await QueueDrills.KillLeaderAsync(context, "bulk");
                await InjectAsync(context, load, leader, tenth..(3 * tenth));
                await InjectAsync(context, load, new KillFault(region.Role("worker-1")), (4 * tenth)..(5 * tenth));
                await InjectAsync(context, load, new KillFault(region.StoreNode(1)), (6 * tenth)..(8 * tenth));
                var edge = new KillFault(region.Role("edge-1"));
                await InjectAsync(context, load, edge, (9 * tenth)..(19 * tenth / 2));
            },
            cancellationToken);
        await context.Jobs.FinishAllAsync(Concurrency, TimeSpan.FromMinutes(20));
        await context.Uploads.WaitForEventsAsync(TimeSpan.FromMinutes(5), cancellationToken);

        async Task SendAsync(int number, Caller caller, TestImage image)
        {
            await context.Jobs.SubmitAsync(number, caller, image);
            if (number % JobsPerUpload == 0) await context.Uploads.UploadAsync(number, caller, image);
        }
    }

    // Sends the requests from all callers in rotation while the faults are injected.
    private static async Task RunCorpusAsync(
        DrillContext context, ClosedLoop load, int count, Func<int, Caller, TestImage, Task> send,
        Func<Task> injectFaults, CancellationToken cancellationToken)
    {
        var (callers, images) = (context.Callers, await ConvertCorpusAsync(context, Query));
        await Task.WhenAll(
            load.RunAsync(
                count, number => send(number, callers[number % callers.Count], images[number % images.Count]),
                cancellationToken),
            injectFaults());
    }

    // Injects a fault at the first of the given requests, and heals it at the last. Canceling the load ends both waits.
    private static async Task InjectAsync(DrillContext context, ClosedLoop load, IFault fault, Range requests)
    {
        await load.WaitForAsync(requests.Start.Value);
        await context.Faults.InjectAsync(fault, () => load.WaitForAsync(requests.End.Value), CancellationToken.None);
    }
}
