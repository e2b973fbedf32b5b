using System.Globalization;
using Millrace.Drills.Checkers;
using Millrace.Drills.History;
using Millrace.Drills.Running;
using Millrace.Harness.Load;

namespace Millrace.Drills.Drills;

/// <summary>Drills for excessive load.</summary>
internal static class LoadDrills
{
    private const string Noise = "noise";
    private const double OverloadSeconds = 20;
    private const double GoodputShareMin = 0.9;

    public static IReadOnlyList<Drill> All { get; } =
    [
        new("noisy-tenant", "When one tenant sends ten times its quota, at least 99% of other tenants' requests still "
            + "succeed.", NoiseAsync)
        {
            Limits = new() { FailureRateMax = 0.01 },
            Checks = static (_, facts) => [BystanderChecker.Check(facts, 1.5)],
        },
        new("overload", "Under load far above its capacity, the region maintains its goodput. It recovers within 30 s "
            + "after the load returns to normal.", OverloadAsync)
        {
            // The backlog must grow until the last requests cannot finish within their deadline.
            Load = new() { InFlightMax = 3_000 },
            Limits = new() { FailureRateMax = null, RecoveryMax = TimeSpan.FromSeconds(30) },
            Checks = CheckOverload,
        },
    ];

    private static async Task NoiseAsync(DrillContext context, CancellationToken cancellationToken)
    {
        // The quotas must fit the region's capacity. The test machine handles 20 requests per second, and the other
        // tenants send 8.
        const int quota = 3;
        const int sent = 10 * quota;
        var management = context.Region.Region.Management!;
        var name = $"noisy {context.Random.Next()}";
        var noisy = (await context.Region.CreateCallersAsync(name, 1, cancellationToken, MakeAsync))[0];
        context.Faults.Record(Noise, EntryType.Invoke, "");
        var pump = new Pump(sent, context.Time);
        await BackgroundActivity.RunAsync(
            stop => pump.RunAsync(
                () => sent,
                number => context.Conversions.ConvertAsync(noisy, context.Region.Images[number % 2], Noise), stop),
            () => context.WaitAsync(20, cancellationToken), cancellationToken);
        var refused = context.History.Entries.Count(entry => entry is { F: Noise, Status: "429" });
        var trace = string.Create(CultureInfo.InvariantCulture, $"{refused} of the noisy tenant's requests got a 429");
        context.Faults.Record(Noise, refused > 0 ? EntryType.Ok : EntryType.Info, trace);
        context.Faults.Record(Noise, EntryType.Ok, "", Operation.Heal);

        Task<string> MakeAsync(string tenant) => management.CreateTenantAsync(tenant, quota, cancellationToken);
    }

    private static async Task OverloadAsync(DrillContext context, CancellationToken cancellationToken)
    {
        const double tooMany = 400;
        const string name = "overload";
        var usual = context.ConversionsPerSecond;
        context.Faults.Record(name, EntryType.Invoke, "");
        context.ConversionsPerSecond = tooMany;
        await context.WaitAsync(OverloadSeconds, cancellationToken);
        context.ConversionsPerSecond = usual;
        var refused = context.History.Entries.Count(entry => entry is { F: Operation.Convert, Status: "503" });
        context.Faults.Record(
            name, refused > 0 ? EntryType.Ok : EntryType.Info,
            string.Create(CultureInfo.InvariantCulture, $"{refused} requests were rejected"));
        context.Faults.Record(name, EntryType.Ok, "", Operation.Heal);
        await context.WaitAsync(20, cancellationToken);
    }

    private static IEnumerable<CheckResult> CheckOverload(DrillContext context, HistoryIndex facts)
    {
        const long tailNs = 10_000_000_000;
        var spans = RequestSpan.From(facts, Operation.Convert).ToList();
        var end = spans.Max(span => span.FromNs);
        var tail = spans.Where(span => span.FromNs > end - tailNs).ToList();
        var failed = tail.Count(span => span.Type is not EntryType.Ok);
        yield return CheckResult.Expect(
            "recovery", failed == 0 && tail.Count > 0, $"{failed} of the last {tail.Count} conversions failed");
        var phases = Phase.From(facts, Operation.Convert);
        var well = phases[1].Begun - phases[1].Failed;
        var due = OverloadSeconds * context.ConversionsPerSecond * GoodputShareMin;
        yield return CheckResult.Expect(
            "goodput", well >= due, string.Create(
                CultureInfo.InvariantCulture,
                $"{well} of {phases[1].Begun} conversions succeeded; {due:0} are required (90% of the normal rate)"));
    }
}
