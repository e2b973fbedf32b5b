using System.Globalization;
using System.Text.Json.Nodes;
using Millrace.Drills.Faults;
using Millrace.Drills.Judging;
using Millrace.Drills.Running;
using Millrace.Region.Load;
using Millrace.Region.Running;

namespace Millrace.Drills.Drills;

/// <summary>Drills for the propagation of API keys to the edges.</summary>
internal static class IdentityDrills
{
    private const double DownSeconds = 10;
    private const string Made = "created";
    private const string Revoked = "revoked";
    private const string PlayedBack = "restored";
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan PropagationMax = TimeSpan.FromSeconds(5);

    public static IReadOnlyList<Drill> All { get; } =
    [
        new("management-down", "While management and its database are down, every known key keeps working, even at an "
            + "edge that restarts during the outage.",
            AwayAsync),
        new("keys-loss", "With 10% packet loss on every host, new and revoked keys take effect at every edge "
            + "within 5 s.", LossAsync)
        {
            Load = new() { ConversionsPerSecond = 5, JobsPerSecond = 0.5 },
            Limits = new() { FailedShareMax = 0.01 },
            Judge = static (context, _) => [Judge(context, Made), Judge(context, Revoked)],
        },
        new("restore-backup", "After management is restored from an older backup, every edge accepts exactly the keys "
            + "in the backup within 5 s and follows later changes, even if it restarted during the restore.",
            RestoreAsync)
        {
            Judge = static (context, _) => [Judge(context, Made), Judge(context, Revoked), Judge(context, PlayedBack)],
        },
    ];

    private static async Task AwayAsync(Scene context, CancellationToken cancellationToken)
    {
        const string edge = "edge-3";
        var away = context.DoAsync(
            new ManagementFault(context.Region.Region.Management!), 3 * DownSeconds, cancellationToken);
        try
        {
            await context.PassAsync(DownSeconds, cancellationToken);
            await context.DoAsync(new RestartFault(edge, () => context.Region.RestartAsync(edge)), 1, cancellationToken);
        }
        finally
        {
            await away;
        }
    }

    private static async Task RestoreAsync(Scene context, CancellationToken cancellationToken)
    {
        const string edge = "edge-2";
        var management = context.Region.Region.Management!;
        var tenant = await management.TenantAsync($"restored {context.Random.Next()}", cancellationToken);
        using var probe = new KeyProbe(context.Time);
        var saved = await management.KeyAsync(tenant, cancellationToken);
        await EverywhereAsync(context, probe, saved.Text, true, Made, cancellationToken);
        var backup = Path.Combine(context.Region.Options.Folder, "management.dump");
        await management.SaveAsync(backup, cancellationToken);

        await RevokeAsync(management, tenant, saved.Id, cancellationToken);
        await EverywhereAsync(context, probe, saved.Text, false, Revoked, cancellationToken);
        var lost = await management.KeyAsync(tenant, cancellationToken);
        await EverywhereAsync(context, probe, lost.Text, true, Made, cancellationToken);
        var fault = context.DoAsync(new PlayBackFault(management, backup), DownSeconds, cancellationToken);
        try
        {
            // The edge restarts from its snapshot file, which is newer than the backup.
            await context.DoAsync(new RestartFault(edge, () => context.Region.RestartAsync(edge)), 1, cancellationToken);
        }
        finally
        {
            await fault;
        }

        await EverywhereAsync(context, probe, lost.Text, false, PlayedBack, cancellationToken);
        await EverywhereAsync(context, probe, saved.Text, true, PlayedBack, cancellationToken);
        await RevokeAsync(management, tenant, saved.Id, cancellationToken);
        await EverywhereAsync(context, probe, saved.Text, false, Revoked, cancellationToken);
        await RoundAsync(context, probe, tenant, cancellationToken);
    }

    private static async Task LossAsync(Scene context, CancellationToken cancellationToken)
    {
        const double share = 0.1;
        var tenant = await context.Region.Region.Management!.TenantAsync(
            $"keys {context.Random.Next()}", cancellationToken);
        var fault = context.DoAsync(PacketFault.Loss(share, context.Region.Network.Hosts), 60, cancellationToken);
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
        Scene context, KeyProbe probe, string tenant, CancellationToken cancellationToken)
    {
        var management = context.Region.Region.Management!;
        var (key, id) = await management.KeyAsync(tenant, cancellationToken);
        await EverywhereAsync(context, probe, key, true, Made, cancellationToken);
        await RevokeAsync(management, tenant, id, cancellationToken);
        await EverywhereAsync(context, probe, key, false, Revoked, cancellationToken);
    }

    private static Task<JsonNode?> RevokeAsync(
        RegionManagement management, string tenant, string id, CancellationToken cancellationToken) =>
        management.AskAsync(HttpMethod.Delete, $"/admin/v1/tenants/{tenant}/keys/{id}", null, cancellationToken);

    private static async Task EverywhereAsync(
        Scene context, KeyProbe probe, string key, bool taken, string what, CancellationToken cancellationToken)
    {
        var took = await Task.WhenAll(context.Region.EdgeAddresses.Select(
            edge => probe.UntilAsync(edge, key, taken, Limit, cancellationToken)));
        context.Found[what] = Math.Max(context.Found.GetValueOrDefault(what), took.Max().TotalSeconds);
        context.Found[Count(what)] = context.Found.GetValueOrDefault(Count(what)) + took.Length;
    }

    private static Ruling Judge(Scene context, string what)
    {
        var (worst, count) = (
            context.Found.GetValueOrDefault(what, double.MaxValue), context.Found.GetValueOrDefault(Count(what)));
        var most = PropagationMax.TotalSeconds;
        return Ruling.Expect($"keys {what}", worst <= most, string.Create(
            CultureInfo.InvariantCulture,
            $"the slowest of {count} observations at an edge took {worst:0.00} s (limit {most:0})"));
    }

    private static string Count(string what) => what + " count";
}
