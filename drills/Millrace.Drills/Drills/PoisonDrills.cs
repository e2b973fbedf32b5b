using System.Globalization;
using Millrace.Drills.Faults;
using Millrace.Drills.History;
using Millrace.Drills.Judging;
using Millrace.Drills.Loading;
using Millrace.Drills.Running;
using Millrace.Region.Watch;

namespace Millrace.Drills.Drills;

/// <summary>Drills for poison images that crash a kernel, hang it or exhaust its memory.</summary>
internal static class PoisonDrills
{
    private const string Name = "pill";
    private const string Deaths = "millrace_worker_kernel_deaths_total";
    private const int Tenants = 5;
    private const int Copies = 10;
    private const int InTurn = 200;
    private const int AtOnce = 200;
    private const int Concurrency = 20;
    private const int DeathsInTurn = 2;
    private const long Mebibyte = 1024 * 1024;
    private static readonly TimeSpan CountedWithin = TimeSpan.FromSeconds(2);

    // Both limits are the Worker:Pool defaults plus a margin, because the worker checks them only periodically. The
    // deadline is 20 s of CPU time, and three hanging images share two cores with all other processes.
    private static readonly TimeSpan DeadlineMax = TimeSpan.FromSeconds(45);
    private const long MemoryMax = 1280 * Mebibyte;

    public static IReadOnlyList<Drill> All { get; } =
    [
        new("poison-crash", "A poison image sent by five tenants crashes two kernels if the requests are sequential, "
            + "and at most one per edge plus one if they are concurrent. No other request fails.", CrashAsync)
        {
            Judge = JudgeCrash,
        },
        new("poison-greedy", "Images that exhaust memory or hang are stopped at the kernel's memory limit or deadline "
            + "and get a specific error. Other requests that wait for a worker's last kernel may be rejected.",
            GreedAsync)
        {
            Limits = new() { FailedShareMax = 0.01 },
            Judge = JudgeGreed,
        },
        new("poison-worker", "An image that crashes a whole worker is quarantined after crashing at most two workers. "
            + "No other request fails.", LoseWorkersAsync)
        {
            Judge = static (context, facts) => JudgeLostWorkers(context, facts, DeathsInTurn),
        },
        new("poison-stream-torn", "While the poison stream is corrupt, edges stay ready and a poison image crashes at "
            + "most two workers per edge. After the stream is replaced, the image crashes no more.", TearStreamAsync)
        {
            HasBalancer = true,
            Limits = QueueDrills.Away,
            Judge = JudgeTornStream,
        },
    ];

    private static async Task CrashAsync(Scene context, CancellationToken cancellationToken)
    {
        var callers = await context.Region.CallersAsync($"pills {context.Random.Next()}", Tenants, cancellationToken);
        context.Faults.Note(Name, EntryType.Invoke, "");
        var before = await DeathsAsync(context, "signal", cancellationToken);
        var variant = context.Random.Next();
        await SendAsync(context, callers, Pill(context, "crash", variant), InTurn, 1);
        var between = await DeathsAsync(context, "signal", cancellationToken);
        await SendAsync(context, callers, Pill(context, "crash", variant + 1), AtOnce, Concurrency);
        var after = await DeathsAsync(context, "signal", cancellationToken);
        context.Found["in turn"] = between - before;
        context.Found["at once"] = after - between;
        var bit = after > before;
        context.Faults.Note(Name, bit ? EntryType.Ok : EntryType.Info, bit ? $"{after - before} kernels crashed" : "");
        context.Faults.Note(Name, EntryType.Ok, "", Operation.Heal);
    }

    private static byte[] Pill(Scene context, string fault, int variant) => context.Region.Photos.Pill(fault, variant);

    private static Task SendAsync(
        Scene context, IReadOnlyList<Caller> callers, byte[] poison, int count, int concurrency) => Parallel.ForAsync(
            0, count, new ParallelOptions { MaxDegreeOfParallelism = concurrency },
            async (number, _) => await context.Conversions.ConvertAsync(
                callers[number % callers.Count],
                new Subject(Name, poison, FormattableString.Invariant($"width={100 + number}")), Name));

    // A crash is counted only when the kernel is reaped, and the metrics page is cached briefly.
    private static async Task<double> DeathsAsync(Scene context, string cause, CancellationToken cancellationToken)
    {
        await Task.Delay(CountedWithin, context.Time, cancellationToken);
        using var client = new HttpClient();
        return await new Metrics(client).SumAsync(
            context.Region.Region.Workers.Select(worker => worker.Start.Address), Deaths,
            labels => labels.Contains($"cause=\"{cause}\"", StringComparison.Ordinal), cancellationToken);
    }

    private static IEnumerable<Ruling> JudgeCrash(Scene context, Facts facts)
    {
        const int most = DrillRegion.Edges + 1;
        var (turn, once) = (context.Found["in turn"], context.Found["at once"]);
        yield return Ruling.Expect(
            "sequential poison", turn == DeathsInTurn, $"{InTurn} requests crashed {turn} kernels");
        yield return Ruling.Expect(
            "concurrent poison", once is >= DeathsInTurn and <= most,
            $"{AtOnce} requests crashed {once} kernels (limit {most})");
        yield return JudgeNames(facts);
    }

    private static async Task GreedAsync(Scene context, CancellationToken cancellationToken)
    {
        const int eaters = 10;
        const int hangers = 3;
        var callers = await context.Region.CallersAsync($"greed {context.Random.Next()}", Tenants, cancellationToken);
        context.Faults.Note(Name, EntryType.Invoke, "");
        var (eaten, hung) = (
            await DeathsAsync(context, "memory", cancellationToken),
            await DeathsAsync(context, "deadline", cancellationToken));
        var peak = new MemoryPeak(context.Region.Region.Workers.Select(worker => worker.Id), context.Time);
        var variant = context.Random.Next();
        await Meanwhile.RunAsync(
            peak.WatchAsync,
            async () =>
            {
                await SendAsync(context, callers, Pill(context, "memory", variant), eaters, 1);
                await SendAsync(context, callers, Pill(context, "hang", variant), hangers, hangers);
            },
            cancellationToken);
        context.Found["peak"] = peak.Bytes;
        context.Found["eaten"] = await DeathsAsync(context, "memory", cancellationToken) - eaten;
        context.Found["hung"] = await DeathsAsync(context, "deadline", cancellationToken) - hung;
        var bit = context.Found["eaten"] > 0 && context.Found["hung"] > 0;
        context.Faults.Note(Name, bit ? EntryType.Ok : EntryType.Info, string.Create(
            CultureInfo.InvariantCulture,
            $"{context.Found["eaten"]} kernels killed at the memory limit, {context.Found["hung"]} at the deadline"));
        context.Faults.Note(Name, EntryType.Ok, "", Operation.Heal);
    }

    private static IEnumerable<Ruling> JudgeGreed(Scene context, Facts facts)
    {
        var longest = Spans.Of(facts, Name).Select(span => TimeSpan.FromMicroseconds((span.ToNs - span.FromNs) / 1000))
            .DefaultIfEmpty().Max();
        yield return Ruling.Expect("deadline", longest <= DeadlineMax, string.Create(
            CultureInfo.InvariantCulture,
            $"the slowest poison request took {longest.TotalSeconds:0.0} s (limit {DeadlineMax.TotalSeconds:0})"));
        yield return Ruling.Expect("memory", context.Found["peak"] is > 0 and <= MemoryMax, string.Create(
            CultureInfo.InvariantCulture,
            $"peak kernel memory was {context.Found["peak"] / Mebibyte:0} MiB (limit {MemoryMax / Mebibyte})"));
        yield return JudgeNames(facts);
    }

    private static async Task TearStreamAsync(Scene context, CancellationToken cancellationToken)
    {
        // Drills with the same seed draw the same numbers. Halve the number to avoid an image that another drill has
        // already had quarantined.
        var poison = Pill(context, "hang", context.Random.Next() / 2);
        var fault = new TornStreamFault(context.Region.Region, context.Time);
        await context.Faults.DoAsync(fault, WhileTornAsync, cancellationToken);
        context.Found["after"] = await KilledByAsync(context, poison, Copies, cancellationToken);

        async Task WhileTornAsync()
        {
            // Wait for the lanes to elect their leaders.
            await context.PassAsync(15, cancellationToken);
            var before = Failed();
            await context.PassAsync(15, cancellationToken);
            context.Found["failed"] = Failed() - before;
            // Let killed workers restart before the next request, because two per edge is more workers than the region
            // has.
            context.Found["workers"] = 0;
            for (var copy = 0; copy < Copies; copy++)
                context.Found["workers"] += await KilledByAsync(context, poison, 1, cancellationToken);
        }

        int Failed() => new Facts(context.Book.Entries).Of(Operation.Convert)
            .Count(entry => entry.Type is not (EntryType.Invoke or EntryType.Ok));
    }

    private static IEnumerable<Ruling> JudgeTornStream(Scene context, Facts facts) =>
    [
        Ruling.Expect("served", context.Found["failed"] == 0, $"{context.Found["failed"]} failures without the stream"),
        .. JudgeLostWorkers(context, facts, DeathsInTurn * DrillRegion.Edges),
        Ruling.Expect("remembered", context.Found["after"] == 0, $"{context.Found["after"]} workers lost after the repair"),
    ];

    private static async Task LoseWorkersAsync(Scene context, CancellationToken cancellationToken)
    {
        context.Faults.Note(Name, EntryType.Invoke, "");
        var killed = await KilledByAsync(context, Pill(context, "hang", context.Random.Next()), Copies, cancellationToken);
        context.Found["workers"] = killed;
        context.Faults.Note(Name, killed > 0 ? EntryType.Ok : EntryType.Info, $"{killed} workers were lost");
        context.Faults.Note(Name, EntryType.Ok, "", Operation.Heal);
    }

    private static async Task<int> KilledByAsync(
        Scene context, byte[] poison, int copies, CancellationToken cancellationToken)
    {
        var callers = await context.Region.CallersAsync($"lost {context.Random.Next()}", Tenants, cancellationToken);
        var killer = new WorkerKiller(
            context.Region.Region, context.Region.Role, callers.Select(caller => caller.Tenant).ToHashSet(), context.Time);
        await Meanwhile.RunAsync(
            killer.RunAsync, () => SendAsync(context, callers, poison, copies, 1), cancellationToken);
        return killer.Killed;
    }

    private static IEnumerable<Ruling> JudgeLostWorkers(Scene context, Facts facts, int most)
    {
        yield return Ruling.Expect("workers", context.Found["workers"] is > 0 and var lost && lost <= most, string.Create(
            CultureInfo.InvariantCulture, $"{context.Found["workers"]} workers were lost (limit {most})"));
        yield return JudgeNames(facts);
    }

    private static Ruling JudgeNames(Facts facts)
    {
        var ends = facts.Of(Name).Where(entry => entry.Type is not EntryType.Invoke).ToList();
        var wrong = ends.Where(entry => entry.Status != "422")
            .Select(entry => $"{entry.Status} {entry.Error}").ToList();
        var names = string.Join(", ", ends.CountBy(entry => entry.Error).Select(name => $"{name.Value} {name.Key}"));
        return Ruling.Of(
            "poison errors", ends.Count, string.Create(
                CultureInfo.InvariantCulture,
                $"{wrong.Count} of {ends.Count} poison requests had a status other than 422: {names}"), wrong);
    }
}
