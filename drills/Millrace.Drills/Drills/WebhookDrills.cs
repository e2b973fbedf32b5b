using System.Globalization;
using Millrace.Drills.Checkers;
using Millrace.Drills.Faults;
using Millrace.Drills.History;
using Millrace.Drills.Running;
using Millrace.Harness.Load;
using Millrace.Harness.Running;

namespace Millrace.Drills.Drills;

/// <summary>Drills for faults on webhook senders and receivers.</summary>
internal static class WebhookDrills
{
    private const double JobsPerSecond = 4;

    public static IReadOnlyList<Drill> All { get; } =
    [
        new("sender-kill", "When webhook senders are killed or hang during delivery, every job's webhook is still "
            + "delivered, always with the same message ID.", KillAsync)
        {
            WantsWebhooks = true,
            Load = new() { ConversionsPerSecond = 4, JobsPerSecond = JobsPerSecond },
            Checks = static (_, facts) => [WebhookChecker.Check(facts), CheckRedelivery(facts)],
        },
        new("receiver-hang", "When one tenant's webhook receiver hangs and another's fails, both get their webhooks "
            + "after they recover, and other tenants are not delayed.", HangAsync)
        {
            WantsWebhooks = true,
            Load = new() { ConversionsPerSecond = 4, JobsPerSecond = JobsPerSecond },
            Checks = static (context, facts) => [WebhookChecker.Check(facts), CheckOtherTenants(context, facts)],
        },
    ];

    private static async Task KillAsync(DrillContext context, CancellationToken cancellationToken)
    {
        const int kills = 4;
        // Slow receivers ensure that a killed sender has messages in flight that were already received. Those messages
        // must be delivered again with the same IDs.
        foreach (var caller in context.Callers)
        {
            context.Region.Region.WebhookReceiver!.SetMode(
                caller.Tenant, ReceiverMode.Ponders);
        }
        var senders = Enumerable.Range(1, RunningRegion.Senders)
            .Select(number => context.Region.Role(FormattableString.Invariant($"webhooks-{number}"))).ToList();
        for (var i = 0; i < kills; i++)
        {
            var sender = senders[context.Random.Next(senders.Count)];
            await context.InjectAsync(new KillFault(sender), 2, cancellationToken);
            await context.WaitAsync(1, cancellationToken);
        }
        // Pause for longer than the broker's timeout. The other sender then delivers the paused sender's messages, and
        // the paused sender delivers them again when it resumes.
        await context.InjectAsync(new PauseFault(senders[context.Random.Next(senders.Count)]), 12, cancellationToken);
        await context.InjectAsync(new KillFault(senders), 5, cancellationToken);
    }

    private static async Task HangAsync(DrillContext context, CancellationToken cancellationToken)
    {
        // The hang is shorter than the first attempt's timeout, so the second attempt, 5 to 6 s later, succeeds. The
        // failure also ends before the second attempt, so no third attempt is needed.
        const double hangs = 14;
        const double fails = 4;
        var (hanging, failing) = (context.Callers[0].Tenant, context.Callers[1].Tenant);
        var listener = context.Region.Region.WebhookReceiver!;
        var usual = context.JobsPerSecond;
        context.JobsPerSecond = 2 * usual;
        await Task.WhenAll(
            context.InjectAsync(new ReceiverFault(listener, hanging, ReceiverMode.Hangs), hangs, cancellationToken),
            context.InjectAsync(new ReceiverFault(listener, failing, ReceiverMode.Fails), fails, cancellationToken));
        context.JobsPerSecond = usual;
    }

    // Without a redelivery, no message was in flight at a kill and the drill proves nothing.
    private static CheckResult CheckRedelivery(HistoryIndex facts)
    {
        var again = facts.GetEntries(Operation.Webhook).Where(HistoryIndex.IsOk).CountBy(entry => entry.JobId)
            .Count(job => job.Value > 1);
        return CheckResult.Expect(
            "redelivery", again > 0, $"{again} webhooks were redelivered after a sender was killed");
    }

    private static CheckResult CheckOtherTenants(DrillContext context, HistoryIndex facts)
    {
        // A message queued behind a hanging receiver would wait for the sender's timeout of 15 s.
        const double mostMs = 5_000;
        var harmed = context.Callers.Take(2).Select(caller => caller.Tenant).ToHashSet();
        var heard = facts.GetEntries(Operation.Webhook).Where(HistoryIndex.IsOk).Where(
            entry => !harmed.Contains(entry.Tenant))
            .DistinctBy(entry => entry.JobId)
            .Where(entry => facts.Accepted.ContainsKey(entry.JobId))
            .Select(entry => (entry.TNs - facts.Accepted[entry.JobId].TNs) / 1e6).Order().ToList();
        var worst = heard.Count == 0 ? double.PositiveInfinity : heard[^1];
        return CheckResult.Expect("others", worst <= mostMs, string.Create(
            CultureInfo.InvariantCulture,
            $"the longest time from acceptance to webhook for {heard.Count} jobs of other tenants was {worst:0} ms "
            + $"(limit {mostMs:0})"));
    }
}
