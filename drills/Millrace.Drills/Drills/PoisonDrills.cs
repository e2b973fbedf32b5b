using System.Globalization;
using System.Text.Json.Nodes;
using Millrace.Drills.Checkers;
using Millrace.Drills.Faults;
using Millrace.Drills.History;
using Millrace.Drills.Loading;
using Millrace.Drills.Running;
using Millrace.Harness.Load;
using Millrace.Harness.Watch;

namespace Millrace.Drills.Drills;

/// <summary>Drills for poison images that crash a kernel, hang it or exhaust its memory.</summary>
internal static class PoisonDrills
{
    /// <summary>The operation of poison requests in the history.</summary>
    public const string Name = "pill";

    private const string Deaths = "millrace_worker_kernel_deaths_total";
    private const int Tenants = 5;
    private const int Copies = 10;
    private const int SequentialRequests = 500;
    private const int ConcurrentRequests = 500;
    private const int Concurrency = 30;
    private const int Bystanders = 4;
    private const int SequentialCrashes = 2;
    private const int DelayedImages = 10;
    private const long Mebibyte = 1024 * 1024;
    private static readonly TimeSpan StreamDelay = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan CountedWithin = TimeSpan.FromSeconds(2);

    // The earliest ends of an image's first holds, in seconds after its first request.
    private static readonly int[] HoldEnds = [10, 50, 210];

    // Both limits are the Worker:Pool defaults plus a margin, because the worker checks them only periodically. The
    // deadline is 20 s of CPU time, and three hanging images share two cores with all other processes.
    private static readonly TimeSpan DeadlineMax = TimeSpan.FromSeconds(45);
    private const long MemoryMax = 1280 * Mebibyte;

    public static IReadOnlyList<Drill> All { get; } =
    [
        new("poison-crash", "A poison image sent by five tenants crashes two kernels if the requests are sequential, "
            + "and at most one per edge plus one if they are concurrent, even if the poison stream is delayed by "
            + "200 ms. No other request fails.", CrashAsync)
        {
            Load = new() { IsStrict = true, Timeout = TimeSpan.FromSeconds(30) },
            Checks = CheckCrashes,
        },
        new("poison-greedy", "Images that exhaust memory or hang are stopped at the kernel's memory limit or deadline "
            + "and get a specific error. Other requests that wait for a worker's last kernel may be rejected.",
            ExhaustResourcesAsync)
        {
            Limits = new() { FailureRateMax = 0.01 },
            Checks = CheckResourceLimits,
        },
        new("poison-worker", "An image that crashes a whole worker is held after crashing at most two workers. "
            + "No other request fails.", LoseWorkersAsync)
        {
            Checks = static (context, facts) => CheckLostWorkers(context, facts, SequentialCrashes),
        },
        new("poison-stream-torn", "While the poison stream is corrupt, edges stay ready and a poison image crashes at "
            + "most two workers per edge, plus one after each hold. The stream is replaced automatically and only "
            + "once, and its strikes are restored.", CorruptStreamAsync)
        {
            HasBalancer = true,
            Limits = QueueDrills.OutageLimits,
            Checks = CheckCorruptStream,
        },
    ];

    private static async Task CrashAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var variant = context.Random.Next();
        var photos = await HeavyLoadDrills.ConvertCorpusAsync(context, "width=300");
        var before = await CountQuarantinedAsync(context, cancellationToken);
        await BackgroundActivity.RunAsync(
            stop => new ClosedLoop(Bystanders, context.Time).RunAsync(
                int.MaxValue,
                number => context.Conversions.ConvertAsync(
                    context.Callers[number % Bystanders], photos[number % photos.Count]),
                stop),
            () => CrashTwoImagesAsync(context, variant, cancellationToken), cancellationToken);
        var listed = await CountQuarantinedAsync(context, cancellationToken) - before;
        context.Expect("quarantined", listed == 2, $"{listed} of 2 images are listed as quarantined");
        await context.Faults.InjectAsync(
            new DelayedStreamFault(context.Region.Region, StreamDelay, context.Time),
            () => CrashWhileDelayedAsync(context, variant + 2, cancellationToken), cancellationToken);
    }

    private static async Task<int> CountQuarantinedAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var region = context.Region.Region;
        using var client = new ApiClient(() => [region.Edges[0].Start.InternalAddress!]);
        var secret = (await File.ReadAllTextAsync(region.SecretPath, cancellationToken)).Trim();
        var reply = await client.SendAsync(
            HttpMethod.Get, "/internal/v1/poison", secret, null, null, cancellationToken);
        return JsonNode.Parse(reply.Body)!.AsArray().Count(entry => (bool)entry!["quarantined"]!);
    }

    private static async Task CrashTwoImagesAsync(
        DrillContext context, int variant, CancellationToken cancellationToken)
    {
        var callers = await context.Region.CreateCallersAsync(
            $"pills {context.Random.Next()}", Tenants, cancellationToken);
        context.Faults.Record(Name, EntryType.Invoke, "");
        var before = await CountCrashesAsync(context, "signal", cancellationToken);
        await SendAsync(context, callers, CreatePoisonImage(context, "crash", variant), SequentialRequests, 1);
        var between = await CountCrashesAsync(context, "signal", cancellationToken);
        await SendAsync(
            context, callers, CreatePoisonImage(context, "crash", variant + 1), ConcurrentRequests, Concurrency);
        var after = await CountCrashesAsync(context, "signal", cancellationToken);
        context.Measurements["in turn"] = between - before;
        context.Measurements["at once"] = after - between;
        var bit = after > before;
        context.Faults.Record(
            Name, bit ? EntryType.Ok : EntryType.Info, bit ? $"{after - before} kernels crashed" : "");
        context.Faults.Record(Name, EntryType.Ok, "", Operation.Heal);
    }

    // Each image has its own tenant, so that no tenant exceeds its crash budget and is slowed down by isolation.
    private static async Task CrashWhileDelayedAsync(
        DrillContext context, int variant, CancellationToken cancellationToken)
    {
        var callers = await context.Region.CreateCallersAsync($"delayed {variant}", DelayedImages, cancellationToken);
        var before = await CountCrashesAsync(context, "signal", cancellationToken);
        foreach (var (number, caller) in callers.Index())
        {
            await SendAsync(context, [caller], CreatePoisonImage(context, "crash", variant + number), Copies, 1);
            await context.WaitAsync(1, cancellationToken);
        }
        var between = await CountCrashesAsync(context, "signal", cancellationToken);
        await SendAsync(
            context, callers, CreatePoisonImage(context, "crash", variant + DelayedImages), ConcurrentRequests,
            Concurrency);
        var after = await CountCrashesAsync(context, "signal", cancellationToken);
        context.Measurements["delayed in turn"] = between - before;
        context.Measurements["delayed at once"] = after - between;
    }

    public static TestImage CreatePoisonImage(DrillContext context, string fault, int variant) =>
        new(fault, context.Region.Photos.CreatePoisonImage(fault, variant), "");

    public static Task SendAsync(
        DrillContext context, IReadOnlyList<Caller> callers, TestImage poison, int count, int concurrency) =>
            Parallel.ForAsync(
            0, count, new ParallelOptions { MaxDegreeOfParallelism = concurrency },
            async (number, _) => await context.Conversions.ConvertAsync(
                callers[number % callers.Count],
                poison with { Query = FormattableString.Invariant($"width={100 + number}") }, Name));

    // A crash is counted only when the kernel is reaped, and the metrics page is cached briefly.
    public static async Task<double> CountCrashesAsync(
        DrillContext context, string cause, CancellationToken cancellationToken)
    {
        await Task.Delay(CountedWithin, context.Time, cancellationToken);
        using var client = new HttpClient();
        return await new Metrics(client).SumAsync(
            context.Region.Region.Workers.Select(worker => worker.Start.Address), Deaths,
            labels => labels.Contains($"cause=\"{cause}\"", StringComparison.Ordinal), cancellationToken);
    }

    private static IEnumerable<CheckResult> CheckCrashes(DrillContext context, HistoryIndex facts)
    {
        const int most = DrillRegion.Edges + 1;
        var (turn, once) = (context.Measurements["in turn"], context.Measurements["at once"]);
        yield return CheckResult.Expect(
            "sequential poison", turn == SequentialCrashes, $"{SequentialRequests} requests crashed {turn} kernels");
        yield return CheckResult.Expect(
            "concurrent poison", once is >= SequentialCrashes and <= most,
            $"{ConcurrentRequests} requests crashed {once} kernels (limit {most})");
        (turn, once) = (context.Measurements["delayed in turn"], context.Measurements["delayed at once"]);
        yield return CheckResult.Expect(
            "delayed sequential", turn == SequentialCrashes * DelayedImages,
            $"{DelayedImages} images crashed {turn} kernels (limit {SequentialCrashes} each)");
        yield return CheckResult.Expect(
            "delayed concurrent", once is >= SequentialCrashes and <= most,
            $"{ConcurrentRequests} requests crashed {once} kernels (limit {most})");
        yield return CheckErrorResponses(facts);
    }

    private static async Task ExhaustResourcesAsync(DrillContext context, CancellationToken cancellationToken)
    {
        const int eaters = 10;
        const int hangers = 3;
        var callers = await context.Region.CreateCallersAsync(
            $"greed {context.Random.Next()}", Tenants, cancellationToken);
        context.Faults.Record(Name, EntryType.Invoke, "");
        var (eaten, hung) = (
            await CountCrashesAsync(context, "memory", cancellationToken),
            await CountCrashesAsync(context, "stalled", cancellationToken));
        var peak = new MemoryPeak(context.Region.Region.Workers.Select(worker => worker.Id), context.Time);
        var variant = context.Random.Next();
        await BackgroundActivity.RunAsync(
            peak.WatchAsync,
            async () =>
            {
                await SendAsync(context, callers, CreatePoisonImage(context, "memory", variant), eaters, 1);
                await SendAsync(context, callers, CreatePoisonImage(context, "hang", variant), hangers, hangers);
            },
            cancellationToken);
        context.Measurements["peak"] = peak.Bytes;
        context.Measurements["eaten"] = await CountCrashesAsync(context, "memory", cancellationToken) - eaten;
        context.Measurements["hung"] = await CountCrashesAsync(context, "stalled", cancellationToken) - hung;
        var bit = context.Measurements["eaten"] > 0 && context.Measurements["hung"] > 0;
        context.Faults.Record(Name, bit ? EntryType.Ok : EntryType.Info, string.Create(
            CultureInfo.InvariantCulture,
            $"{context.Measurements["eaten"]} kernels killed at the memory limit, {context.Measurements["hung"]} at "
                + $"the deadline"));
        context.Faults.Record(Name, EntryType.Ok, "", Operation.Heal);
    }

    private static IEnumerable<CheckResult> CheckResourceLimits(DrillContext context, HistoryIndex facts)
    {
        var longest = RequestSpan.From(facts, Name).Select(
            span => TimeSpan.FromMicroseconds((span.ToNs - span.FromNs) / 1000))
            .DefaultIfEmpty().Max();
        yield return CheckResult.Expect("deadline", longest <= DeadlineMax, string.Create(
            CultureInfo.InvariantCulture,
            $"the slowest poison request took {longest.TotalSeconds:0.0} s (limit {DeadlineMax.TotalSeconds:0})"));
        yield return CheckResult.Expect("memory", context.Measurements["peak"] is > 0 and <= MemoryMax, string.Create(
            CultureInfo.InvariantCulture,
            $"peak kernel memory was {context.Measurements["peak"] / Mebibyte:0} MiB (limit {MemoryMax / Mebibyte})"));
        yield return CheckErrorResponses(facts);
    }

    private static async Task CorruptStreamAsync(DrillContext context, CancellationToken cancellationToken)
    {
        // Drills with the same seed draw the same numbers. Halve the number to avoid an image that another drill has
        // already had quarantined.
        var poison = CreatePoisonImage(context, "hang", context.Random.Next() / 2);
        var earlier = CreatePoisonImage(context, "crash", context.Random.Next() / 2);
        var callers = await context.Region.CreateCallersAsync($"torn {context.Random.Next()}", 1, cancellationToken);
        await SendAsync(context, callers, earlier, SequentialCrashes, 1);
        var fault = new TornStreamFault(context.Region.Region, context.Time);
        await context.Faults.InjectAsync(fault, WhileTornAsync, cancellationToken);
        context.Measurements["replaced"] = fault.Replacements;
        var crashes = await CountCrashesAsync(context, "signal", cancellationToken);
        await SendAsync(context, callers, earlier, Copies, 1);
        context.Measurements["forgotten"] = await CountCrashesAsync(context, "signal", cancellationToken) - crashes;
        context.Measurements["after"] = await CountKilledWorkersAsync(context, poison, Copies, cancellationToken);

        async Task WhileTornAsync()
        {
            // Wait for the lanes to elect their leaders.
            await context.WaitAsync(15, cancellationToken);
            foreach (var edge in context.Region.Region.Edges)
                await context.Balancer!.WaitUntilReadyAsync(edge.Name, cancellationToken);
            var before = Failed();
            await context.WaitAsync(5, cancellationToken);
            context.Measurements["failed"] = Failed() - before;
            // Let killed workers restart before the next request, because two per edge is more workers than the region
            // has.
            context.Measurements["workers"] = 0;
            var start = context.Time.GetTimestamp();
            for (var copy = 0; copy < Copies; copy++)
                context.Measurements["workers"] += await CountKilledWorkersAsync(context, poison, 1, cancellationToken);
            context.Measurements["holds"] =
                HoldEnds.Count(end => end <= context.Time.GetElapsedTime(start).TotalSeconds);
        }

        int Failed() => new HistoryIndex(context.History.Entries).GetEntries(Operation.Convert)
            .Count(entry => entry.Type is not (EntryType.Invoke or EntryType.Ok));
    }

    private static IEnumerable<CheckResult> CheckCorruptStream(DrillContext context, HistoryIndex facts) =>
    [
        CheckResult.Expect("served", context.Measurements["failed"] == 0,
            $"{context.Measurements["failed"]} failures without the stream"),
        .. CheckLostWorkers(
            context, facts, (SequentialCrashes + (int)context.Measurements["holds"]) * DrillRegion.Edges),
        CheckResult.Expect("replaced", context.Measurements["replaced"] == 1,
            $"the stream was replaced {context.Measurements["replaced"]} times"),
        CheckResult.Expect("restored", context.Measurements["forgotten"] == 0,
            $"an image that was quarantined before the damage crashed {context.Measurements["forgotten"]} kernels"),
        // The last hold may have ended, which costs one worker. A forgotten image would cost two.
        CheckResult.Expect("remembered", context.Measurements["after"] <= 1,
            $"{context.Measurements["after"]} workers lost after the repair"),
    ];

    private static async Task LoseWorkersAsync(DrillContext context, CancellationToken cancellationToken)
    {
        context.Faults.Record(Name, EntryType.Invoke, "");
        var killed = await CountKilledWorkersAsync(
            context, CreatePoisonImage(context, "hang", context.Random.Next()), Copies, cancellationToken);
        context.Measurements["workers"] = killed;
        context.Faults.Record(Name, killed > 0 ? EntryType.Ok : EntryType.Info, $"{killed} workers were lost");
        context.Faults.Record(Name, EntryType.Ok, "", Operation.Heal);
    }

    private static async Task<int> CountKilledWorkersAsync(
        DrillContext context, TestImage poison, int copies, CancellationToken cancellationToken)
    {
        var callers = await context.Region.CreateCallersAsync(
            $"lost {context.Random.Next()}", Tenants, cancellationToken);
        var killer = new WorkerKiller(
            context.Region.Region, context.Region.Role, callers.Select(caller => caller.Tenant).ToHashSet(),
            context.Time);
        await BackgroundActivity.RunAsync(
            killer.RunAsync, () => SendAsync(context, callers, poison, copies, 1), cancellationToken);
        return killer.Killed;
    }

    private static IEnumerable<CheckResult> CheckLostWorkers(DrillContext context, HistoryIndex facts, int most)
    {
        yield return CheckResult.Expect(
            "workers", context.Measurements["workers"] is > 0 and var lost && lost <= most, string.Create(
            CultureInfo.InvariantCulture, $"{context.Measurements["workers"]} workers were lost (limit {most})"));
        yield return CheckErrorResponses(facts);
    }

    // An image that hangs without using the CPU, or whose worker is lost, gives no evidence for a 422.
    public static CheckResult CheckErrorResponses(HistoryIndex facts)
    {
        var ends = facts.GetEntries(Name).Where(entry => entry.Type is not EntryType.Invoke).ToList();
        var wrong = ends.Where(entry => entry.Status != (entry.Image == "hang" ? "503" : "422"))
            .Select(entry => $"{entry.Status} {entry.Error}").ToList();
        var names = string.Join(", ", ends.CountBy(entry => entry.Error).Select(name => $"{name.Value} {name.Key}"));
        return CheckResult.From(
            "poison errors", ends.Count, string.Create(
                CultureInfo.InvariantCulture,
                $"{wrong.Count} of {ends.Count} poison requests had the wrong status: {names}"), wrong);
    }
}
