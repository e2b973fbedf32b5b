using System.Globalization;
using Millrace.Drills.Checkers;
using Millrace.Drills.Faults;
using Millrace.Drills.History;
using Millrace.Drills.Running;
using Millrace.Harness.Bills;

namespace Millrace.Drills.Drills;

/// <summary>Drills for faults between the recording of usage and its billing.</summary>
internal static class UsageDrills
{
    private const string Sealed = "sealed";
    private const string Declared = "declared";
    private const string Missing = "missing";
    private const string LostEdge = "edge-1";

    public static IReadOnlyList<Drill> All { get; } =
    [
        new("ledger-down", "When the usage ledger is killed and then hangs, no request fails. After it recovers, its "
            + "totals and the invoices match the delivered results exactly.", LedgerDownAsync)
        {
            IsBilled = true,
        },
        new("shipper-kill", "When edges and workers are killed while shipping usage, all usage appears exactly once in "
            + "the ledger and on the invoice, whether or not the ledger stored the batch.", KillShippersAsync)
        {
            IsBilled = true,
            Limits = DrillLimits.DurabilityOnly,
        },
        new("clock-wrong", "When an edge's clock is an hour ahead, the edge keeps serving and all usage is billed "
            + "exactly once.", SetClockAsync)
        {
            IsBilled = true,
            Limits = DrillLimits.DurabilityOnly,
        },
        new("disk-lost", "When an edge's disk is lost with unshipped usage, sealing waits and reports the missing "
            + "records. After an operator declares them lost, all other usage is billed.", LoseDiskAsync)
        {
            IsBilled = true,
            BeforeBillAsync = DeclareAsync,
            Limits = DrillLimits.DurabilityOnly,
            Checks = CheckLostDisk,
        },
    ];

    private static async Task LedgerDownAsync(DrillContext context, CancellationToken cancellationToken)
    {
        await context.InjectAsync(new KillFault(context.Region.Ledger), 8, cancellationToken);
        await context.WaitAsync(2, cancellationToken);
        await context.InjectAsync(new PauseFault(context.Region.Ledger), 6, cancellationToken);
    }

    private static async Task KillShippersAsync(DrillContext context, CancellationToken cancellationToken)
    {
        string[] edges = ["edge-1", "edge-2", "edge-3"];
        context.Random.Shuffle(edges);
        await KillAsync(edges[0], takes: true);
        await KillAsync(edges[1], takes: false);
        await KillAsync("worker-1", takes: true);

        async Task KillAsync(string name, bool takes)
        {
            var fault = new ShipmentKillFault(
                context.Region.Ledger, context.Region.Role(name), context.Region.GetRecorderDisk(name), takes,
                context.Time);
            await context.InjectAsync(fault, 0, cancellationToken);
            await context.WaitAsync(3, cancellationToken);
        }
    }

    private static async Task SetClockAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var edge = $"edge-{context.Random.Next(DrillRegion.Edges) + 1}";
        await context.InjectAsync(
            new ClockFault(context.Region.Region, edge, TimeSpan.FromHours(1)), 20, cancellationToken);
    }

    private static async Task LoseDiskAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var fault = new LostDiskFault(
            context.Region.Role(LostEdge), context.Region.GetRecorderDisk(LostEdge), context.Time);
        await context.InjectAsync(fault, 5, cancellationToken);
        if (fault.Lost is not { } lost) return;
        var loss = new HistoryEntry
        {
            Process = "nemesis",
            F = Operation.Loss,
            Key = lost.Epoch.ToString(CultureInfo.InvariantCulture),
            Status = lost.Missing,
            Units = lost.Last - lost.First + 1,
        };
        context.History.AppendAt(loss, lost.From);
        context.History.AppendAt(loss with { Type = EntryType.Ok }, lost.At);
        (context.Outputs[Missing], context.Outputs["epoch"]) = (lost.Missing, loss.Key);
        context.Region.LostEpochs.Add((LostEdge, loss.Key));
    }

    // The first attempt to seal must fail and report the missing records, which are then declared lost.
    private static async Task DeclareAsync(
        DrillContext context, BillingRunner runner, CancellationToken cancellationToken)
    {
        if (!context.Outputs.TryGetValue("epoch", out var epoch)) return;
        var seal = await runner.SealAsync(cancellationToken);
        context.Outputs[Sealed] = seal.Transcript;
        string[] declaration = ["bill", "declare-lost", LostEdge, epoch, "--reason", "its disk is lost"];
        var declared = await runner.RunAsync(runner.At, declaration, cancellationToken);
        context.Outputs[Declared] = declared.Transcript;
    }

    private static IEnumerable<CheckResult> CheckLostDisk(DrillContext context, HistoryIndex facts)
    {
        var (missing, epoch) = (context.Outputs.GetValueOrDefault(Missing), context.Outputs.GetValueOrDefault("epoch"));
        var (seal, declared) = (
            context.Outputs.GetValueOrDefault(Sealed) ?? "nothing",
            context.Outputs.GetValueOrDefault(Declared) ?? "nothing");
        var waits = $"{LostEdge}, epoch {epoch}: it has delivered up to";
        yield return CheckResult.Expect(
            "seal", seal.Contains(waits, StringComparison.Ordinal)
                && seal.Contains($"sequences {missing} ", StringComparison.Ordinal), $"bill seal: {seal}");
        yield return CheckResult.Expect(
            "declared", declared.StartsWith("exit 0", StringComparison.Ordinal)
                && declared.Contains($"sequences {missing},", StringComparison.Ordinal), $"declare-lost: {declared}");
        var counts = BillingChecker.Counts(facts);
        var given = counts.Values.Sum(count => count.Received.Results);
        var billed = facts.GetEntries(Operation.Bill).Where(bill => bill.Key == "first").Sum(bill => bill.Units);
        yield return CheckResult.Expect(
            "loss", billed > 0 && billed < given, string.Create(
                CultureInfo.InvariantCulture, $"{given - billed} of {given} delivered results were not billed"));
    }
}
