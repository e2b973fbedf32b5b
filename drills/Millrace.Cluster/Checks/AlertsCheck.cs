using System.Globalization;
using System.Security.Cryptography;
using Millrace.Engines;
using Millrace.Region.Bills;
using Millrace.Region.Running;
using Millrace.Region.Watch;

namespace Millrace.Cluster.Checks;

/// <summary>
/// A real Prometheus has the project's alerts: none comes on an ordinary minute, five come when management, kernels and
/// workers die, and they end once an operator has done what the runbook says. The dashboards are drawn of that time.
/// </summary>
internal static class AlertsCheck
{
    /// <summary>
    /// All times of the rules are divided by it: that of one minute is fifteen seconds. Thresholds are as they are, so
    /// so many kernels must die in a quarter of the time.
    /// </summary>
    private const int Haste = 4;

    private static readonly TimeSpan Ordinary = TimeSpan.FromSeconds(45);

    public static async Task<Verdict> RunAsync(Ground ground, CancellationToken cancellationToken)
    {
        var (verdict, begun) = (new Verdict("alerts"), ground.Time.GetTimestamp());
        using var thread = new EngineThread();
        await using var billing = await StartBillingAsync(ground.Region, thread, cancellationToken);
        await using var prometheus = await StartPrometheusAsync(ground, billing, thread, cancellationToken);
        using var load = await OrdinaryLoad.StartAsync(ground, cancellationToken);
        Console.Out.WriteLine($"Prometheus at {prometheus.Address}, with all times of alerts.yml divided by {Haste}");

        await Task.Delay(Ordinary, ground.Time, cancellationToken);
        var early = await prometheus.FiringAsync(cancellationToken);
        verdict.Expect(early.Count == 0, $"on an ordinary minute {early.Count} alerts fire {string.Join(' ', early)}");

        var shift = new OperatorShift(ground, prometheus, load, verdict);
        await shift.ManagementDiesAsync(cancellationToken);
        await shift.KernelsDieAsync(cancellationToken);
        await shift.WorkersDieAsync(cancellationToken);
        await shift.ManagementComesBackAsync(cancellationToken);
        await shift.UntilAsync(firing => firing.Count == 0, "no alert fires any more", cancellationToken);
        await load.StopAsync();
        await DashboardPictures.TakeAsync(
            ground, prometheus.Address, ground.Time.GetElapsedTime(begun), verdict, cancellationToken);
        return verdict;
    }

    private static Task<RoleProcess> StartBillingAsync(
        RunningRegion region, EngineThread thread, CancellationToken cancellationToken)
    {
        var office = new BillingRunner(
            region, RegionSettings.Files(region.Options.ObjectsPath), Path.Combine(region.Folder, "billing"),
            TimeProvider.System.GetUtcNow());
        return RoleProcess.StartAsync(office.Role(FreeAddress()), thread, cancellationToken);
    }

    private static async Task<PrometheusServer> StartPrometheusAsync(
        Ground ground, RoleProcess billing, EngineThread thread, CancellationToken cancellationToken)
    {
        var region = ground.Region;
        var rules = await File.ReadAllTextAsync(
            Path.Combine(region.Options.Root, "packaging/monitoring/alerts.yml"), cancellationToken);
        var members = region.Edges.Select(edge => ("edge", edge.Start.Address))
            .Concat(region.Workers.Select(worker => ("worker", worker.Start.Address)))
            .Concat(region.WebhookSenders.Select(sender => ("webhooks", sender.Start.Address)))
            .Concat(region.Management!.Replicas.Select(replica => ("manage", replica.Start.Address)))
            .Append(("bill", billing.Start.Address));
        return await PrometheusServer.StartAsync(
            FreeAddress(), Path.Combine(region.Folder, "prometheus"), PrometheusServer.Hasten(rules, Haste), members,
            thread, cancellationToken);
    }

    private static Uri FreeAddress() => new(string.Create(
        CultureInfo.InvariantCulture,
        $"http://127.0.0.1:{FreePort.Take(new Random(RandomNumberGenerator.GetInt32(int.MaxValue)))}"));
}
