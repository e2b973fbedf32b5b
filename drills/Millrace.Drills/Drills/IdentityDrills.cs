using System.Globalization;
using System.Text.Json.Nodes;
using Millrace.Drills.Checkers;
using Millrace.Drills.Faults;
using Millrace.Drills.Running;
using Millrace.Harness.Load;
using Millrace.Harness.Running;

namespace Millrace.Drills.Drills;

/// <summary>Drills for the propagation of API keys to the edges.</summary>
internal static class IdentityDrills
{
    private const double DownSeconds = 10;
    private const string Created = "created";
    private const string Revoked = "revoked";
    private const string Restored = "restored";
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan OutageMin = TimeSpan.FromSeconds(110);
    private static readonly TimeSpan HealthyPropagationMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PropagationMax = TimeSpan.FromSeconds(5);

    public static IReadOnlyList<Drill> All { get; } =
    [
        new("management-down", "While management and its database are down, every known key keeps working, even at an "
            + "edge that restarts during the outage. Afterward, new and revoked keys take effect at every edge within "
            + "2 s, at the 99th percentile.", OutageAsync)
        {
            WantsTwoReplicas = true,
            HasBalancer = true,
            UsesMinutes = true,
            Load = new()
            {
                ConversionsPerSecond = 20, Tenants = 20, KeysPerTenant = 2, UsesSmallestPhoto = true, IsStrict = true,
                Timeout = RequestTimeout,
            },
        },
        new("keys-loss", "With 10% packet loss on every host, new and revoked keys take effect at every edge "
            + "within 5 s.", LossAsync)
        {
            Load = new() { ConversionsPerSecond = 5, JobsPerSecond = 0.5 },
            Limits = new() { FailureRateMax = 0.01 },
            Checks = static (context, _) => [CheckPropagation(context, Created), CheckPropagation(context, Revoked)],
        },
        new("restore-backup", "After management is restored from an older backup, every edge accepts exactly the keys "
            + "in the backup within 5 s and follows later changes, even if it restarted during the restore.",
            RestoreAsync)
        {
            Checks = static (context, _) => [CheckPropagation(context, Created), CheckPropagation(context, Revoked),
                CheckPropagation(context, Restored)],
        },
    ];

    private static async Task OutageAsync(DrillContext context, CancellationToken cancellationToken)
    {
        using var probe = new KeyProbe(context.Time);
        await context.Faults.InjectAsync(
            new ManagementFault(context.Region.Region.Management!),
            () => Task.WhenAll(
                RestartEdgesAsync(context, probe, cancellationToken),
                context.WaitAsync(Math.Max(context.Length.TotalSeconds, OutageMin.TotalSeconds), cancellationToken)),
            cancellationToken);
        await MeasurePropagationAsync(context, probe, cancellationToken);
    }

    private static async Task RestartEdgesAsync(
        DrillContext context, KeyProbe probe, CancellationToken cancellationToken)
    {
        const string restarted = "edge-3";
        const string killed = "edge-2";
        var (region, balancer) = (context.Region, context.Balancer!);
        await context.WaitAsync(DownSeconds, cancellationToken);
        await context.InjectAsync(
            new RestartFault(restarted, () => region.RestartAsync(restarted)), 1, cancellationToken);
        await balancer.WaitUntilReadyAsync(restarted, cancellationToken);
        // Drain the edge first. Otherwise the kill would break open connections, which is unrelated to identity.
        await balancer.DisableAsync(killed, cancellationToken);
        await context.WaitAsync(RequestTimeout.TotalSeconds, cancellationToken);
        await context.InjectAsync(new KillFault(region.Role(killed)), 0, cancellationToken);
        await balancer.EnableAsync(killed, cancellationToken);
        var known = 0;
        foreach (var caller in context.Callers)
        {
            if (await probe.IsAcceptedAsync(region.Find(killed).Start.Address, caller.Key, cancellationToken)) known++;
        }
        context.Expect(
            "known keys", known == context.Callers.Count,
            $"{known} of {context.Callers.Count} keys work at {killed}, which started during the outage");
    }

    private static async Task MeasurePropagationAsync(
        DrillContext context, KeyProbe probe, CancellationToken cancellationToken)
    {
        const int rounds = 40;
        var management = context.Region.Region.Management!;
        var tenant = await management.CreateTenantAsync($"after {context.Random.Next()}", cancellationToken);
        // Edges back off while management is down, so the first new key takes longer than later changes.
        var first = await RoundAsync(context, probe, tenant, cancellationToken);
        ExpectPropagation(context, "first revocation", first.Revoked, quantile: 1);
        var (created, revoked) = (new List<TimeSpan>(), new List<TimeSpan>());
        for (var round = 0; round < rounds; round++)
        {
            // Alternate between the replicas. A change made on one must also reach edges that follow the other.
            var times = await RoundAsync(context, probe, tenant, cancellationToken, round % management.Replicas.Count);
            created.AddRange(times.Created);
            revoked.AddRange(times.Revoked);
        }
        ExpectPropagation(context, "keys created", created, quantile: 0.99);
        ExpectPropagation(context, "keys revoked", revoked, quantile: 0.99);
    }

    private static void ExpectPropagation(
        DrillContext context, string name, IReadOnlyList<TimeSpan> times, double quantile)
    {
        var time = times.Order().ElementAt((int)Math.Ceiling(times.Count * quantile) - 1);
        context.Expect(name, time <= HealthyPropagationMax, string.Create(
            CultureInfo.InvariantCulture,
            $"{quantile:0%} of {times.Count} observations at an edge took at most {time.TotalSeconds:0.00} s "
            + $"(limit {HealthyPropagationMax.TotalSeconds:0})"));
    }

    private static async Task RestoreAsync(DrillContext context, CancellationToken cancellationToken)
    {
        const string edge = "edge-2";
        var management = context.Region.Region.Management!;
        var tenant = await management.CreateTenantAsync($"restored {context.Random.Next()}", cancellationToken);
        using var probe = new KeyProbe(context.Time);
        var saved = await management.CreateKeyAsync(tenant, cancellationToken);
        await WaitForAllEdgesAsync(context, probe, saved.Text, true, Created, cancellationToken);
        var backup = Path.Combine(context.Region.Options.Folder, "management.dump");
        await management.BackUpAsync(backup, cancellationToken);

        await RevokeAsync(management, tenant, saved.Id, cancellationToken);
        await WaitForAllEdgesAsync(context, probe, saved.Text, false, Revoked, cancellationToken);
        var lost = await management.CreateKeyAsync(tenant, cancellationToken);
        await WaitForAllEdgesAsync(context, probe, lost.Text, true, Created, cancellationToken);
        var fault = context.InjectAsync(new RestoreBackupFault(management, backup), DownSeconds, cancellationToken);
        try
        {
            // The edge restarts from its snapshot file, which is newer than the backup.
            await context.InjectAsync(
                new RestartFault(edge, () => context.Region.RestartAsync(edge)), 1, cancellationToken);
        }
        finally
        {
            await fault;
        }

        await WaitForAllEdgesAsync(context, probe, lost.Text, false, Restored, cancellationToken);
        await WaitForAllEdgesAsync(context, probe, saved.Text, true, Restored, cancellationToken);
        await RevokeAsync(management, tenant, saved.Id, cancellationToken);
        await WaitForAllEdgesAsync(context, probe, saved.Text, false, Revoked, cancellationToken);
        await RoundAsync(context, probe, tenant, cancellationToken);
    }

    private static async Task LossAsync(DrillContext context, CancellationToken cancellationToken)
    {
        const double share = 0.1;
        var tenant = await context.Region.Region.Management!.CreateTenantAsync(
            $"keys {context.Random.Next()}", cancellationToken);
        var fault = context.InjectAsync(PacketFault.Loss(share, context.Region.Network.Hosts), 60, cancellationToken);
        using var probe = new KeyProbe(context.Time);
        try
        {
            while (!fault.IsCompleted) await RoundAsync(context, probe, tenant, cancellationToken);
        }
        finally
        {
            // Packet loss continues until the fault is healed.
            await fault;
        }
    }

    // Creates and revokes a key, and returns how long each change took to reach each edge.
    private static async Task<(TimeSpan[] Created, TimeSpan[] Revoked)> RoundAsync(
        DrillContext context, KeyProbe probe, string tenant, CancellationToken cancellationToken, int replica = 0)
    {
        var management = context.Region.Region.Management!;
        var (key, id) = await management.CreateKeyAsync(tenant, cancellationToken, replica);
        var created = await WaitForAllEdgesAsync(context, probe, key, true, Created, cancellationToken);
        await RevokeAsync(management, tenant, id, cancellationToken, replica);
        return (created, await WaitForAllEdgesAsync(context, probe, key, false, Revoked, cancellationToken));
    }

    private static Task<JsonNode?> RevokeAsync(
        RegionManagement management, string tenant, string id, CancellationToken cancellationToken, int replica = 0) =>
        management.SendAsync(
            HttpMethod.Delete, $"/admin/v1/tenants/{tenant}/keys/{id}", null, cancellationToken, replica);

    private static async Task<TimeSpan[]> WaitForAllEdgesAsync(
        DrillContext context, KeyProbe probe, string key, bool taken, string what, CancellationToken cancellationToken)
    {
        var took = await Task.WhenAll(context.Region.EdgeAddresses.Select(
            edge => probe.WaitUntilAsync(edge, key, taken, Limit, cancellationToken)));
        context.Measurements[what] = Math.Max(context.Measurements.GetValueOrDefault(what), took.Max().TotalSeconds);
        context.Measurements[Count(what)] = context.Measurements.GetValueOrDefault(Count(what)) + took.Length;
        return took;
    }

    private static CheckResult CheckPropagation(DrillContext context, string what)
    {
        var (worst, count) = (
            context.Measurements.GetValueOrDefault(what, double.MaxValue),
            context.Measurements.GetValueOrDefault(Count(what)));
        var most = PropagationMax.TotalSeconds;
        return CheckResult.Expect($"keys {what}", worst <= most, string.Create(
            CultureInfo.InvariantCulture,
            $"the slowest of {count} observations at an edge took {worst:0.00} s (limit {most:0})"));
    }

    private static string Count(string what) => what + " count";
}
