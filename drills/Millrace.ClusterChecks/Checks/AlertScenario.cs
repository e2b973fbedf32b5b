using Millrace.Harness.Running;
using Millrace.Harness.Watch;

namespace Millrace.ClusterChecks.Checks;

/// <summary>
/// Simulates an operator who waits for alerts, follows the runbook for each one, and checks that the alerts resolve.
/// </summary>
internal sealed class AlertScenario(
    CheckContext context, PrometheusServer prometheus, AlertObserver observer, OrdinaryLoad load, Verdict verdict)
{
    private const int PoisonSenders = 4;

    private RunningRegion Region => context.Region;

    /// <summary>Kills management and its database, and leaves them down.</summary>
    public async Task KillManagementAsync(CancellationToken cancellationToken)
    {
        await Region.Management!.KillAsync();
        await observer.WaitForAlertAsync("MillraceMemberAway", cancellationToken);
        await ExpectReportedDownAsync(Region.Management.Replicas[0], cancellationToken);
    }

    /// <summary>
    /// Sends poison images until the alert fires, then checks that the runbook's command names the sender.
    /// </summary>
    public async Task CrashKernelsAsync(CancellationToken cancellationToken)
    {
        using var noticed = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var sending = Task.WhenAll(
            Enumerable.Range(0, PoisonSenders).Select(sender => SendPoisonImagesAsync(sender, noticed.Token)));
        await observer.WaitForAlertAsync("MillraceKernelsDie", cancellationToken);
        await noticed.CancelAsync();
        await sending;
        var edge = Region.Edges[0].Start.InternalAddress!;
        await observer.ExpectOutputAsync(load.Other, cancellationToken,
            "quarantine", "list", "--edge", edge.ToString(), "--secret-file", Region.SecretPath);
    }

    /// <summary>Kills all workers and restarts them after the alerts fire.</summary>
    public async Task KillWorkersAsync(CancellationToken cancellationToken)
    {
        string[] alerts = ["MillraceNoWorkers", "MillraceServerErrors"];
        foreach (var worker in Region.Workers) await worker.KillAsync();
        foreach (var alert in alerts) await observer.WaitForAlertAsync(alert, cancellationToken);
        var reasons = await prometheus.QueryAsync(
            "sum by (reason) (rate(millrace_edge_refusals_total[1m])) > 0", cancellationToken);
        verdict.Expect(reasons.Count > 0, "the dashboard shows why requests are rejected: "
            + string.Join(", ", reasons.Select(reason => reason.Labels["reason"])));
        await ExpectReportedDownAsync(Region.Workers[0], cancellationToken);
        foreach (var worker in Region.Workers) await Region.RestartAsync(worker, cancellationToken);
        foreach (var alert in alerts) await observer.WaitForResolutionAsync(alert, cancellationToken);
    }

    /// <summary>Waits for the stale identity alert, restarts management, and waits for the alerts to resolve.</summary>
    public async Task RestartManagementAsync(CancellationToken cancellationToken)
    {
        await observer.WaitForAlertAsync("MillraceIdentityOld", cancellationToken);
        await Region.Management!.RestartAsync(cancellationToken);
        await observer.WaitForResolutionAsync("MillraceIdentityOld", cancellationToken);
        await observer.WaitForResolutionAsync("MillraceMemberAway", cancellationToken);
        await observer.WaitForResolutionAsync("MillraceKernelsDie", cancellationToken);
    }

    private async Task SendPoisonImagesAsync(int sender, CancellationToken noticed)
    {
        for (var number = sender; !noticed.IsCancellationRequested; number += PoisonSenders)
        {
            await load.SendAsOtherAsync(
                context.Photos.CreatePoisonImage("crash", number), "width=300", CancellationToken.None);
        }
    }

    private Task ExpectReportedDownAsync(RoleProcess member, CancellationToken cancellationToken)
    {
        var address = member.Start.Address;
        return observer.ExpectOutputAsync(
            $"BAD  member {address.Authority}", cancellationToken, "doctor", "--members", address.ToString());
    }
}
