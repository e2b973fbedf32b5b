using Millrace.Core.Identity;
using Millrace.Core.Plans;
using Millrace.Core.Tickets;
using Millrace.Hosting.Secrets;
using Millrace.Management;
using Millrace.Management.Keys;
using Millrace.Management.Plans;
using Millrace.Management.Tenants;

namespace Millrace.Hosting.SingleServer;

/// <summary>What a server with an empty folder begins with: a plan, a tenant and a key.</summary>
internal static class Seeding
{
    private const string Actor = "millrace";
    private const string Plan = "standard";
    private const string Name = "first";

    // As much as one machine gives; what the service itself allows still holds.
    private static readonly PlanTerms Terms = new()
    {
        Currency = "EUR",
        Limits = new TenantLimits
        {
            RequestsPerSecond = 1_000,
            Burst = 2_000,
            InFlight = 1_000,
            JobsOpen = 100_000,
            BytesMax = 1L << 30,
            PixelsMax = 1_000_000_000,
            Lanes = Lanes.Images,
            Retention = TimeSpan.FromDays(7),
        },
    };

    /// <summary>
    /// Makes them, where there is no plan and no tenant yet. Started again half way, it goes on: a key that nobody was
    /// shown is made again.
    /// </summary>
    /// <param name="management">Where.</param>
    /// <param name="key">Gets the key.</param>
    /// <param name="cancellationToken">Breaks it off.</param>
    public static async Task RunAsync(
        IServiceProvider management, FirstSecret key, CancellationToken cancellationToken)
    {
        var tenants = management.GetRequiredService<TenantRepository>();
        var some = await tenants.ListAsync(null, 2, null, cancellationToken);
        var begun = key.IsUnfinished && some is [{ Name: Name } only] ? only : null;
        if (begun is null && (some.Count > 0 || !await HasPlanAsync(management, cancellationToken))) return;
        key.Begin();
        var tenant = begun ?? Done(await tenants.CreateAsync(Actor, new NewTenant(Name, Plan), cancellationToken));
        var keys = management.GetRequiredService<KeyRepository>();
        foreach (var unseen in await keys.ListAsync(tenant.Id, cancellationToken))
            Done(await keys.RevokeAsync(Actor, tenant.Id, unseen.Id, cancellationToken));
        var requested = new KeyRequest(Name, KeyScopes.All, null);
        key.Keep(Done(await keys.CreateAsync(Actor, tenant.Id, requested, cancellationToken)).Text);
    }

    private static async Task<bool> HasPlanAsync(IServiceProvider management, CancellationToken cancellationToken)
    {
        var plans = management.GetRequiredService<PlanRepository>();
        if ((await plans.FindAsync(Plan, cancellationToken)).Refusal is null) return true;
        // Somebody who has plans, and has taken all tenants away, wants none of ours.
        if ((await plans.ListAsync(cancellationToken)).Count > 0) return false;
        Done(await plans.PutAsync(Actor, Plan, Terms, null, cancellationToken));
        return true;
    }

    private static T Done<T>(Outcome<T> outcome) => outcome.Refusal is { } refusal
        ? throw new InvalidOperationException(refusal.Sentence)
        : outcome.Value!;
}
