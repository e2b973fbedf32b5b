using System.Diagnostics;
using Millrace.Region.Running;
using Millrace.Region.Watch;

namespace Millrace.Cluster.Checks;

/// <summary>
/// Simulates an operator who waits for alerts, follows the runbook for each one, and checks that the alerts resolve.
/// </summary>
internal sealed class OperatorShift(Ground context, PrometheusServer prometheus, OrdinaryLoad load, Verdict verdict)
{
    private const int PillsAtOnce = 4;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan Look = TimeSpan.FromSeconds(1);

    private RunningRegion Region => context.Region;

    /// <summary>Kills management and its database, and leaves them down.</summary>
    public async Task ManagementDiesAsync(CancellationToken cancellationToken)
    {
        await Region.Management!.KillAsync();
        await ComesAsync("MillraceMemberAway", cancellationToken);
        await IsAwayAsync(Region.Management.Replicas[0], cancellationToken);
    }

    /// <summary>
    /// Sends poison images until the alert fires, then checks that the runbook's command names the sender.
    /// </summary>
    public async Task KernelsDieAsync(CancellationToken cancellationToken)
    {
        using var noticed = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var sending = Task.WhenAll(
            Enumerable.Range(0, PillsAtOnce).Select(sender => SendPillsAsync(sender, noticed.Token)));
        await ComesAsync("MillraceKernelsDie", cancellationToken);
        await noticed.CancelAsync();
        await sending;
        var edge = Region.Edges[0].Start.InternalAddress!;
        await SaysAsync(load.Other, cancellationToken,
            "poison", "list", "--edge", edge.ToString(), "--secret-file", Region.SecretPath);
    }

    /// <summary>Kills all workers and restarts them after the alerts fire.</summary>
    public async Task WorkersDieAsync(CancellationToken cancellationToken)
    {
        string[] alerts = ["MillraceNoWorkers", "MillraceServerErrors"];
        foreach (var worker in Region.Workers) await worker.KillAsync();
        foreach (var alert in alerts) await ComesAsync(alert, cancellationToken);
        var reasons = await prometheus.QueryAsync(
            "sum by (reason) (rate(millrace_edge_refusals_total[1m])) > 0", cancellationToken);
        verdict.Expect(reasons.Count > 0, "the dashboard shows why requests are rejected: "
            + string.Join(", ", reasons.Select(reason => reason.Labels["reason"])));
        await IsAwayAsync(Region.Workers[0], cancellationToken);
        foreach (var worker in Region.Workers) await Region.RestartAsync(worker, cancellationToken);
        foreach (var alert in alerts) await EndsAsync(alert, cancellationToken);
    }

    /// <summary>Waits for the stale identity alert, restarts management, and waits for the alerts to resolve.</summary>
    public async Task ManagementComesBackAsync(CancellationToken cancellationToken)
    {
        await ComesAsync("MillraceIdentityOld", cancellationToken);
        await Region.Management!.RestartAsync(cancellationToken);
        await EndsAsync("MillraceIdentityOld", cancellationToken);
        await EndsAsync("MillraceMemberAway", cancellationToken);
        await EndsAsync("MillraceKernelsDie", cancellationToken);
    }

    /// <summary>Waits until the firing alerts satisfy the predicate.</summary>
    public async Task UntilAsync(
        Func<IReadOnlyList<string>, bool> isWanted, string what, CancellationToken cancellationToken)
    {
        var start = context.Time.GetTimestamp();
        var firing = await prometheus.FiringAsync(cancellationToken);
        while (!isWanted(firing) && context.Time.GetElapsedTime(start) < Patience)
        {
            await Task.Delay(Look, context.Time, cancellationToken);
            firing = await prometheus.FiringAsync(cancellationToken);
        }
        verdict.Expect(
            isWanted(firing),
            $"{what} after {context.Time.GetElapsedTime(start).TotalSeconds:0} s (firing: {string.Join(' ', firing)})");
    }

    private async Task SendPillsAsync(int sender, CancellationToken noticed)
    {
        for (var number = sender; !noticed.IsCancellationRequested; number += PillsAtOnce)
            await load.SendAsOtherAsync(context.Photos.Pill("crash", number), "width=300", CancellationToken.None);
    }

    private Task ComesAsync(string alert, CancellationToken cancellationToken) =>
        UntilAsync(firing => firing.Contains(alert), $"{alert} fired", cancellationToken);

    private Task EndsAsync(string alert, CancellationToken cancellationToken) =>
        UntilAsync(firing => !firing.Contains(alert), $"{alert} resolved", cancellationToken);

    private Task IsAwayAsync(RoleProcess member, CancellationToken cancellationToken)
    {
        var address = member.Start.Address;
        return SaysAsync(
            $"BAD  member {address.Authority}", cancellationToken, "doctor", "--members", address.ToString());
    }

    private async Task SaysAsync(string expected, CancellationToken cancellationToken, params string[] arguments)
    {
        var start = new ProcessStartInfo(Region.Options.ProgramPath, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        var errors = process.StandardError.ReadToEndAsync(cancellationToken);
        var said = await process.StandardOutput.ReadToEndAsync(cancellationToken) + await errors;
        await process.WaitForExitAsync(cancellationToken);
        var isSaid = said.Contains(expected, StringComparison.Ordinal);
        verdict.Expect(
            isSaid, $"millrace {string.Join(' ', arguments.Take(2))} prints {expected}" + (isSaid ? "" : $": {said}"));
    }
}
