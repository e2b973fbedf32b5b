using Millrace.Core.Identity;
using Millrace.Management.Store;

namespace Millrace.Management.Tenants;

/// <summary>The properties of a tenant to create.</summary>
/// <param name="Name">The display name, 1 to 200 characters.</param>
/// <param name="Plan">The name of an existing plan.</param>
public sealed record NewTenant(string Name, string Plan)
{
    /// <summary>The names of the active regions that may serve the tenant. Empty means every region.</summary>
    public IReadOnlyList<string> Regions { get; init; } = [];

    /// <summary>The ID that the tenant had in a lost database, or null to generate one.</summary>
    public string? Id { get; init; }

    /// <summary>A value with which a repeated request returns the first one's tenant, or null.</summary>
    public string? IdempotencyKey { get; init; }
}

/// <summary>The stored properties of a tenant.</summary>
/// <param name="Id">The randomly generated tenant ID.</param>
/// <param name="Name">The display name.</param>
/// <param name="Overrides">The overrides of the plan's limits, or null if there are none.</param>
/// <param name="DeletedAt">The deletion time, or null if the tenant is not deleted.</param>
/// <param name="Revision">The revision of the last change, used as the ETag.</param>
public sealed record TenantView(
    string Id, string Name, TenantState State, string Plan, LimitOverrides? Overrides, DateTimeOffset CreatedAt,
    DateTimeOffset? DeletedAt, long Revision)
{
    /// <summary>The names of the regions that may serve the tenant. Empty means every region.</summary>
    public IReadOnlyList<string> Regions { get; init; } = [];
}

/// <summary>An update to a tenant. Null properties are left unchanged.</summary>
public sealed record TenantChange
{
    /// <summary>The display name, 1 to 200 characters.</summary>
    public string? Name { get; init; }

    /// <summary>The name of an existing plan, which takes effect immediately.</summary>
    public string? Plan { get; init; }

    /// <summary>Replaces all existing overrides. An empty instance removes them.</summary>
    public LimitOverrides? Overrides { get; init; }

    /// <summary>Replaces the regions that may serve the tenant. An empty list allows every region.</summary>
    public IReadOnlyList<string>? Regions { get; init; }
}

/// <summary>The assignment of a plan to a tenant from a given time.</summary>
public sealed record TenantPlan(DateTimeOffset From, string Plan);
