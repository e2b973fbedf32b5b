using System.Globalization;
using Millrace.Drills.Checkers;
using Millrace.Drills.Faults;
using Millrace.Drills.History;
using Millrace.Drills.Loading;
using Millrace.Drills.Running;
using Millrace.Harness.Load;

namespace Millrace.Drills.Drills;

/// <summary>Drills for clients that retry aggressively or send very slowly.</summary>
internal static class ClientDrills
{
    private const string Storm = "storm";
    private const string Slow = "slow clients";
    private const string Smuggled = "smuggled";
    private const double RecoverySeconds = 30;

    public static IReadOnlyList<Drill> All { get; } =
    [
        new("retry-storm", "When the queue is paused for 5 s and clients time out after 2 s and retry immediately, up "
            + "to five attempts each, the service recovers within 30 s.", StormAsync)
        {
            Limits = new() { FailureRateMax = 0.1 },
            Checks = CheckStorm,
        },
        new("slow-clients", "Hundreds of idle or very slow connections do not affect other clients, and requests "
            + "smuggled inside other requests are never served.",
            SlowAsync)
        {
            Checks = CheckSlowClients,
        },
    ];

    private static async Task StormAsync(DrillContext context, CancellationToken cancellationToken)
    {
        // With all five attempts, this rate is about three times the normal load. At 20 per second, two cores cannot
        // even reject the requests fast enough and never recover.
        var perSecond = 10 * context.LoadScale;
        const int underWayMax = 400;
        var timeout = TimeSpan.FromSeconds(2);
        using var client = new ApiClient(() => context.Region.EdgeAddresses, timeout);
        var impatient = new Conversions(client, context.History, cancellationToken);
        var storm = new Pump(underWayMax, context.Time);
        await BackgroundActivity.RunAsync(
            stop => storm.RunAsync(() => perSecond, number => RetryAsync(context, impatient, number), stop),
            async () =>
            {
                await context.WaitAsync(5, cancellationToken);
                await context.InjectAsync(new PauseFault(context.Region.BrokerTargets), 5, cancellationToken);
                await context.WaitAsync(RecoverySeconds + 10, cancellationToken);
            },
            cancellationToken);
    }

    private static async Task RetryAsync(DrillContext context, Conversions conversions, int number)
    {
        const int attemptsMax = 5;
        var (callers, images) = (context.Callers, context.Region.Images);
        for (var attempt = 0; attempt < attemptsMax; attempt++)
        {
            var reply = await conversions.ConvertAsync(
                callers[number % callers.Count], images[number % images.Count], Storm);
            if (reply.Classify() is EntryType.Ok) return;
        }
    }

    private static IEnumerable<CheckResult> CheckStorm(DrillContext context, HistoryIndex facts)
    {
        var healed = facts.GetEntries(Operation.Heal).Max(entry => entry.TNs);
        var spans = RequestSpan.From(facts, Storm).ToList();
        var failed = spans.Where(span => span.Type is not EntryType.Ok).ToList();
        var last = failed.Select(span => span.ToNs).DefaultIfEmpty(healed).Max();
        var seconds = Math.Max(0, last - healed) / 1e9;
        var late = spans.Count(span => span.FromNs > healed + (RecoverySeconds * 1e9));
        yield return CheckResult.Expect(
            "recovery", seconds <= RecoverySeconds && late > 0, string.Create(
                CultureInfo.InvariantCulture,
                $"{failed.Count} of {spans.Count} attempts failed, the last one {seconds:0.0} s after healing "
                + $"(limit {RecoverySeconds:0}); {late} attempts started after the limit"));
        // Check how much the region's own retries amplify the load.
        var begun = facts.GetEntries(Operation.Enqueue).Where(entry => entry.Type is EntryType.Invoke).ToList();
        var tickets = begun.Select(entry => entry.Key).Distinct().Count();
        var each = (double)begun.Count / tickets;
        yield return CheckResult.Expect("amplification", each <= 2, string.Create(
            CultureInfo.InvariantCulture,
            $"{begun.Count} enqueues for {tickets} tickets, {each:0.00} per ticket (limit 2)"));
    }

    private static async Task SlowAsync(DrillContext context, CancellationToken cancellationToken)
    {
        const int ofEachKind = 100;
        var caller =
            (await context.Region.CreateCallersAsync($"slow {context.Random.Next()}", 1, cancellationToken))[0];
        context.Faults.Record(Slow, EntryType.Invoke, "");
        var clients = new SlowClients(context.Region.EdgeAddresses, caller.Key, context.Time);
        var (open, closed) = (0, 0);
        await BackgroundActivity.RunAsync(
            stop => clients.RunAsync(ofEachKind, stop),
            async () =>
            {
                await context.WaitAsync(15, cancellationToken);
                await SmuggleAsync(context, caller.Key, cancellationToken);
                await context.WaitAsync(10, cancellationToken);
                (open, closed) = (clients.Open, clients.Closed);
            },
            cancellationToken);
        var trace = string.Create(CultureInfo.InvariantCulture, $"{open} held open, {closed} closed by edges");
        context.Faults.Record(Slow, open > 0 && closed > 0 ? EntryType.Ok : EntryType.Info, trace);
        context.Faults.Record(Slow, EntryType.Ok, "", Operation.Heal);
    }

    private static async Task SmuggleAsync(DrillContext context, string key, CancellationToken cancellationToken)
    {
        foreach (var (name, text) in SmuggledRequests.All)
        {
            var edge = context.Region.EdgeAddresses[context.Random.Next(DrillRegion.Edges)];
            var answers = await SmuggledRequests.SendAsync(edge, key, text, cancellationToken);
            context.Outputs[$"{Smuggled} {name}"] = string.Join(", ", answers);
        }
    }

    private static IEnumerable<CheckResult> CheckSlowClients(DrillContext context, HistoryIndex facts)
    {
        const double factorMax = 1.5;
        yield return BystanderChecker.Check(facts, factorMax);
        var told = context.Outputs.Where(entry => entry.Key.StartsWith(Smuggled, StringComparison.Ordinal)).ToList();
        var wrong = told.Where(entry => entry.Value is not ("400" or "501"))
            .Select(entry => $"{entry.Key}: responses {entry.Value}").ToList();
        yield return CheckResult.From(
            Smuggled, told.Count, string.Create(
                CultureInfo.InvariantCulture,
                $"{wrong.Count} of {told.Count} smuggling attempts got anything other than a single rejection"),
            wrong);
    }
}
