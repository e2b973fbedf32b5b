using System.Globalization;
using System.Text.Json.Nodes;
using Millrace.Drills.Checkers;
using Millrace.Drills.Faults;
using Millrace.Drills.Running;
using Millrace.Region.Load;
using Millrace.Region.Running;

namespace Millrace.Drills.Drills;

/// <summary>Drills for the propagation of API keys to the edges.</summary>
internal static class IdentityDrills
{
    private const double DownSeconds = 10;
    private const string Created = "created";
    private const string Revoked = "revoked";
    private const string Restored = "restored";
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan PropagationMax = TimeSpan.FromSeconds(5);

    public static IReadOnlyList<Drill> All { get; } =
    [
        new("management-down", "While management and its database are down, every known key keeps working, even at an "
            + "edge that restarts during the outage.",
            OutageAsync),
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
        const string edge = "edge-3";
        var away = context.InjectAsync(
            new ManagementFault(context.Region.Region.Management!), 3 * DownSeconds, cancellationToken);
        try
        {
            await context.WaitAsync(DownSeconds, cancellationToken);
            await context.InjectAsync(
                new RestartFault(edge, () => context.Region.RestartAsync(edge)), 1, cancellationToken);
        }
        finally
        {
            await away;
        }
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

    private static async Task RoundAsync(
        DrillContext context, KeyProbe probe, string tenant, CancellationToken cancellationToken)
    {
        var management = context.Region.Region.Management!;
        var (key, id) = await management.CreateKeyAsync(tenant, cancellationToken);
        await WaitForAllEdgesAsync(context, probe, key, true, Created, cancellationToken);
        await RevokeAsync(management, tenant, id, cancellationToken);
        await WaitForAllEdgesAsync(context, probe, key, false, Revoked, cancellationToken);
    }

    private static Task<JsonNode?> RevokeAsync(
        RegionManagement management, string tenant, string id, CancellationToken cancellationToken) =>
        management.SendAsync(HttpMethod.Delete, $"/admin/v1/tenants/{tenant}/keys/{id}", null, cancellationToken);

    private static async Task WaitForAllEdgesAsync(
        DrillContext context, KeyProbe probe, string key, bool taken, string what, CancellationToken cancellationToken)
    {
        var took = await Task.WhenAll(context.Region.EdgeAddresses.Select(
            edge => probe.WaitUntilAsync(edge, key, taken, Limit, cancellationToken)));
        context.Measurements[what] = Math.Max(context.Measurements.GetValueOrDefault(what), took.Max().TotalSeconds);
        context.Measurements[Count(what)] = context.Measurements.GetValueOrDefault(Count(what)) + took.Length;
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
