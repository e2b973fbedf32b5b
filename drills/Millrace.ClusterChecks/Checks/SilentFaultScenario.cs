using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Millrace.Harness.Load;
using Millrace.Harness.Running;
using Millrace.Harness.Watch;

namespace Millrace.ClusterChecks.Checks;

/// <summary>
/// Causes faults in an idle region, where no failed request reveals them. Each fault must raise exactly one alert,
/// whose runbook section names the cause. Pending alerts count too, so the scenario need not wait for slower rules.
/// </summary>
internal sealed class SilentFaultScenario(
    CheckContext context, PrometheusServer prometheus, AlertObserver observer, Verdict verdict)
{
    private const int CertificateDays = 20;
    private const string BulkAge = "max(millrace_queue_oldest_age_seconds{lane='bulk'})";
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(1);

    private RunningRegion Region => context.Region;

    /// <summary>Probes the edges as a load balancer does, before any conversion. No alert may become pending.</summary>
    public async Task StayIdleAsync(CancellationToken cancellationToken)
    {
        await WaitForQuietAsync(cancellationToken);
        using var client = new ApiClient();
        var alerts = new HashSet<string>(StringComparer.Ordinal);
        for (var start = context.Time.GetTimestamp(); context.Time.GetElapsedTime(start) < IdleTime;)
        {
            foreach (var edge in context.EdgeAddresses)
                await client.SendAsync(new Uri(edge, "/health/ready?scope=local"), null, null, cancellationToken);
            await Task.Delay(ProbeInterval, context.Time, cancellationToken);
            var active = await prometheus.QueryAsync("ALERTS", cancellationToken);
            alerts.UnionWith(active.Select(alert => alert.Labels["alertname"]));
        }
        verdict.Expect(alerts.Count == 0, $"{alerts.Count} alerts in an idle region {string.Join(' ', alerts)}");
        await observer.WaitForSeriesAsync(
            "max(millrace_dispatch_workers) == 0", "no worker was connected to an idle edge", cancellationToken);
    }

    /// <summary>Submits a job while no worker runs.</summary>
    public async Task StrandJobAsync(CancellationToken cancellationToken)
    {
        var (_, key) = await OrdinaryLoad.TenantAsync(context, "stranded", cancellationToken);
        foreach (var worker in Region.Workers) await worker.KillAsync();
        using var client = new ApiClient(() => context.EdgeAddresses);
        var reply = await client.SendAsync(
            HttpMethod.Post, "/v1/jobs?width=200", key, context.Photos[0], null, cancellationToken);
        verdict.Expect(reply.Status == 202, $"a job without a worker got status {reply.Status} {reply.Code}");

        // The sample configuration lists each worker, so Prometheus also reports that the workers are away.
        await ExpectOnlyAsync("MillraceNoWorkers", "No worker", cancellationToken, besides: "MillraceMemberAway");
        await observer.WaitForSeriesAsync($"{BulkAge} > 10", "the age of the job grew", cancellationToken);
        await observer.UntilAsync(
            () => ReportsWaitingJobsAsync(cancellationToken), "the overview was degraded", cancellationToken);

        foreach (var worker in Region.Workers) await Region.RestartAsync(worker, cancellationToken);
        await observer.WaitForSeriesAsync($"{BulkAge} == 0", "the job left the queue", cancellationToken);
        await WaitForQuietAsync(cancellationToken);
    }

    /// <summary>Gives a worker another object store.</summary>
    public async Task ChangeStoreAsync(CancellationToken cancellationToken)
    {
        var other = Directory.CreateDirectory(Path.Combine(Region.Folder, "other-objects")).FullName;
        var original = await RestartWorkerWithAsync("Storage__Files__Folder", other, cancellationToken);
        await ExpectOnlyAsync("MillraceStoreMismatch", "bucket", cancellationToken);
        await RestoreWorkerAsync(original, cancellationToken);
    }

    /// <summary>Gives a worker a broker password that is wrong.</summary>
    public async Task ChangePasswordAsync(CancellationToken cancellationToken)
    {
        var original = await RestartWorkerWithAsync("MILLRACE_RABBIT_PASSWORD", "outdated", cancellationToken);
        await ExpectOnlyAsync("MillraceProcessRejected", "password", cancellationToken);
        await RestoreWorkerAsync(original, cancellationToken);
    }

    /// <summary>Gives a worker a certificate that expires soon.</summary>
    public async Task AgeCertificateAsync(CancellationToken cancellationToken)
    {
        var path = Path.Combine(Region.Folder, "expiring.pem");
        var now = context.Time.GetUtcNow();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=brokers", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(now, now.AddDays(CertificateDays));
        await File.WriteAllTextAsync(path, certificate.ExportCertificatePem(), cancellationToken);

        var original = await RestartWorkerWithAsync("Queue__Rabbit__CaFile", path, cancellationToken);
        await ExpectOnlyAsync("MillraceCertificateExpires", "expires within 30 days", cancellationToken);
        using var client = new ApiClient();
        var ready = new Uri(original.Address, "/health/ready");
        await observer.UntilAsync(
            async () => (await client.SendAsync(ready, null, null, cancellationToken)).Status == 200,
            "the worker was ready", cancellationToken);
        await observer.ExpectOutputAsync(
            "Queue:Rabbit:CaFile expires", cancellationToken, "doctor", "--members", original.Address.ToString());
        await RestoreWorkerAsync(original, cancellationToken);
    }

    /// <summary>Lowers the broker's memory limit below its use.</summary>
    public async Task RaiseBrokerAlarmAsync(CancellationToken cancellationToken)
    {
        var node = Region.Brokers.Nodes[0];
        await node.EvaluateAsync("vm_memory_monitor:set_vm_memory_high_watermark(0.00001)");
        await ExpectOnlyAsync("MillraceBrokerAlarm", "low on memory", cancellationToken);
        await observer.ExpectOutputAsync(
            "memory alarm", cancellationToken, "doctor", "--brokers", $"amqp://{node.Host.Address}:{node.Port}");
        await node.EvaluateAsync("vm_memory_monitor:set_vm_memory_high_watermark(0.4)");
        await WaitForQuietAsync(cancellationToken);
    }

    private async Task ExpectOnlyAsync(
        string alert, string cause, CancellationToken cancellationToken, string besides = "")
    {
        await observer.WaitForSeriesAsync(
            $"ALERTS{{alertname='{alert}', alertstate='firing'}} unless on () ALERTS{{alertname!~'{alert}|{besides}'}}",
            $"only {alert} fired", cancellationToken);
        var runbook = await File.ReadAllTextAsync(
            Path.Combine(Region.Options.Root, "docs/operate/runbook.md"), cancellationToken);
        var section = runbook.Split("\n### ").Single(text => text.StartsWith(alert + "\n", StringComparison.Ordinal));
        verdict.Expect(section.Contains(cause, StringComparison.Ordinal), $"its runbook section says '{cause}'");
    }

    private Task WaitForQuietAsync(CancellationToken cancellationToken) => observer.WaitForSeriesAsync(
        "min(up) == 1 unless on () ALERTS", "all processes were up, and no alert was pending", cancellationToken);

    private async Task<bool> ReportsWaitingJobsAsync(CancellationToken cancellationToken)
    {
        var overview = await Region.Management!.SendAsync(
            HttpMethod.Get, "/admin/v1/overview", null, cancellationToken);
        var region = overview!["items"]![0]!;
        return (string?)region["state"] == "degraded"
            && region["warnings"]!.ToJsonString().Contains("Jobs are waiting", StringComparison.Ordinal);
    }

    // Returns the worker's earlier settings.
    private async Task<RoleStart> RestartWorkerWithAsync(
        string variable, string value, CancellationToken cancellationToken)
    {
        var worker = Region.Workers[0];
        var environment = new Dictionary<string, string>(worker.Start.Environment) { [variable] = value };
        await Region.RestartAsync(worker, cancellationToken, worker.Start with { Environment = environment });
        return worker.Start;
    }

    private async Task RestoreWorkerAsync(RoleStart original, CancellationToken cancellationToken)
    {
        await Region.RestartAsync(Region.Workers[0], cancellationToken, original);
        await WaitForQuietAsync(cancellationToken);
    }
}
