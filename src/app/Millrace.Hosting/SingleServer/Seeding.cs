using Millrace.Core.Identity;
using Millrace.Core.Plans;
using Millrace.Core.Tickets;
using Millrace.Hosting.Secrets;
using Millrace.Management;
using Millrace.Management.Keys;
using Millrace.Management.Plans;
using Millrace.Management.Tenants;
using Millrace.Primitives;

namespace Millrace.Hosting.SingleServer;

/// <summary>Creates the initial plan, tenant and API key for a new data directory.</summary>
internal static class Seeding
{
    private const string Actor = "millrace";
    private const string Plan = "standard";
    private const string Name = "first";

    // These limits are generous for a single machine. The service's own limits still apply.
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
    /// Creates the initial data if the database has no tenants. An interrupted run is resumed, and a key that was never
    /// shown is revoked and replaced.
    /// </summary>
    /// <param name="management">The services of the management application.</param>
    /// <param name="key">Receives the generated API key.</param>
    public static async Task RunAsync(
        IServiceProvider management, FirstSecret key, CancellationToken cancellationToken)
    {
        var tenants = management.GetRequiredService<TenantRepository>();
        var some = await tenants.ListAsync(null, 2, null, cancellationToken);
        var begun = key.IsUnfinished && some is [{ Name: Name } only] ? only : null;
        if (begun is null && (some.Count > 0 || !await TryEnsurePlanAsync(management, cancellationToken))) return;
        key.Begin();
        var tenant = begun
            ?? GetValueOrThrow(await tenants.CreateAsync(Actor, new NewTenant(Name, Plan), cancellationToken));
        var keys = management.GetRequiredService<KeyRepository>();
        foreach (var unseen in await keys.ListAsync(tenant.Id, cancellationToken))
            GetValueOrThrow(await keys.RevokeAsync(Actor, tenant.Id, unseen.Id, cancellationToken));
        var requested = new KeyRequest(Name, KeyScopes.All, null);
        key.Save(GetValueOrThrow(await keys.CreateAsync(Actor, tenant.Id, requested, cancellationToken)).Text);
    }

    private static async Task<bool> TryEnsurePlanAsync(IServiceProvider management, CancellationToken cancellationToken)
    {
        var plans = management.GetRequiredService<PlanRepository>();
        if ((await plans.FindAsync(Plan, cancellationToken)).Error is null) return true;
        // If the operator has defined other plans and deleted all tenants, do not create the defaults again.
        if ((await plans.ListAsync(cancellationToken)).Count > 0) return false;
        GetValueOrThrow(await plans.PutAsync(Actor, Plan, Terms, null, cancellationToken));
        return true;
    }

    private static T GetValueOrThrow<T>(Result<T, ManagementError> outcome)
        where T : notnull =>
        outcome.IsSuccess
            ? outcome.Value
            : throw new InvalidOperationException(outcome.Error.Message);
}
