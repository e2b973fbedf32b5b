using Millrace.Engines;
using Millrace.Harness.Bills;
using Millrace.Harness.Running;
using Millrace.Harness.Watch;

namespace Millrace.ClusterChecks.Checks;

/// <summary>
/// Tests the alert rules in a real Prometheus. No alert may fire in an idle region or under normal load. Five faults of
/// the idle region must each raise one alert. Five alerts must fire when management, kernels and workers crash, and
/// must resolve after the runbook's steps. The check also renders the dashboards for that period.
/// </summary>
internal static class AlertsCheck
{
    /// <summary>
    /// All durations in the rules are divided by this factor, so one minute becomes 15 seconds. Thresholds do not
    /// change, so the same number of kernels must crash in a quarter of the time.
    /// </summary>
    private const int Speedup = 4;

    private static readonly TimeSpan NormalLoadTime = TimeSpan.FromSeconds(45);

    public static async Task<Verdict> RunAsync(CheckContext context, CancellationToken cancellationToken)
    {
        var (verdict, begun) = (new Verdict("alerts"), context.Time.GetTimestamp());
        await using var billing = await StartBillingAsync(context.Region, cancellationToken);
        await using var prometheus = await StartPrometheusAsync(context, billing, cancellationToken);
        Console.Out.WriteLine($"Prometheus at {prometheus.Address}; durations in alerts.yml are divided by {Speedup}");
        var observer = new AlertObserver(context, prometheus, verdict);

        var idle = new SilentFaultScenario(context, prometheus, observer, verdict);
        await idle.StayIdleAsync(cancellationToken);
        await idle.StrandJobAsync(cancellationToken);
        await idle.ChangeStoreAsync(cancellationToken);
        await idle.ChangePasswordAsync(cancellationToken);
        await idle.AgeCertificateAsync(cancellationToken);
        await idle.RaiseBrokerAlarmAsync(cancellationToken);

        using var load = await OrdinaryLoad.StartAsync(context, cancellationToken);
        await Task.Delay(NormalLoadTime, context.Time, cancellationToken);
        var early = await prometheus.FiringAsync(cancellationToken);
        verdict.Expect(early.Count == 0, $"{early.Count} alerts fired under normal load {string.Join(' ', early)}");

        var shift = new AlertScenario(context, prometheus, observer, load, verdict);
        await shift.KillManagementAsync(cancellationToken);
        await shift.CrashKernelsAsync(cancellationToken);
        await shift.KillWorkersAsync(cancellationToken);
        await shift.RestartManagementAsync(cancellationToken);
        await observer.UntilAsync(firing => firing.Count == 0, "all alerts resolved", cancellationToken);
        await load.StopAsync();
        await DashboardScreenshots.TakeAsync(
            context, prometheus.Address, context.Time.GetElapsedTime(begun), verdict, cancellationToken);
        return verdict;
    }

    private static Task<RoleProcess> StartBillingAsync(RunningRegion region, CancellationToken cancellationToken)
    {
        var runner = new BillingRunner(
            region, RegionSettings.Files(region.Options.ObjectsPath), Path.Combine(region.Folder, "billing"),
            TimeProvider.System.GetUtcNow());
        return RoleProcess.StartAsync(runner.Role(FreeAddress()), cancellationToken);
    }

    private static async Task<PrometheusServer> StartPrometheusAsync(
        CheckContext context, RoleProcess billing, CancellationToken cancellationToken)
    {
        var region = context.Region;
        var rules = await File.ReadAllTextAsync(
            Path.Combine(region.Options.Root, "packaging/monitoring/alerts.yml"), cancellationToken);
        var members = region.Edges.Select(edge => ("edge", edge.Start.Address))
            .Concat(region.Workers.Select(worker => ("worker", worker.Start.Address)))
            .Concat(region.WebhookSenders.Select(sender => ("webhooks", sender.Start.Address)))
            .Concat(region.Management!.Replicas.Select(replica => ("manage", replica.Start.Address)))
            .Append(("bill", billing.Start.Address));
        return await PrometheusServer.StartAsync(
            FreeAddress(), Path.Combine(region.Folder, "prometheus"), PrometheusServer.ScaleDurations(rules, Speedup),
            members, cancellationToken);
    }

    private static Uri FreeAddress() => new($"http://127.0.0.1:{FreePort.Take()}");
}
