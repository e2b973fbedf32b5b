using Millrace.Core.Plans;

namespace Millrace.Core.Identity;

/// <summary>
/// Holds the current version of a plan, shared by all tenants on that plan. Empty until the plan is received from the
/// management service.
/// </summary>
internal sealed class PlanRow(string name)
{
    private volatile PlanEntry? _current;

    public string Name => name;

    public PlanEntry? Current
    {
        get => _current;
        set => _current = value;
    }
}

/// <summary>
/// Holds the current state of a tenant, shared by all of its keys. Empty until the tenant is received from the
/// management service.
/// </summary>
internal sealed class TenantRow(string name)
{
    private volatile TenantContent? _current;

    public string Name => name;

    public TenantContent? Current
    {
        get => _current;
        set => _current = value;
    }
}

/// <summary>
/// The state of a tenant at one revision. The tenant ID is stored in <see cref="TenantRow"/> instead.
/// </summary>
internal sealed class TenantContent(TenantEntry entry, PlanRow plan)
{
    private readonly TenantLimits? _limits = entry.Limits;

    public long Revision { get; } = entry.Revision;

    public TenantExtras? Extras { get; } = entry.Extras;

    public TenantState State { get; } = entry.State;

    public bool IsRemoved { get; } = entry.IsRemoved;

    /// <summary>
    /// The tenant's own limits, or else the plan's. Null until the plan arrives. The limits of a removed plan continue
    /// to apply.
    /// </summary>
    public TenantLimits? Limits => _limits ?? plan.Current?.Limits;

    public TenantEntry ToEntry(string name) => new()
    {
        Revision = Revision,
        IsRemoved = IsRemoved,
        Tenant = name,
        State = State,
        Plan = plan.Name,
        Limits = _limits,
        Extras = Extras,
    };
}

/// <summary>The state of a key at one revision. The hash is stored only as the dictionary key.</summary>
internal sealed class KeyRow(KeyEntry entry, TenantRow tenant)
{
    private const long Never = long.MaxValue;

    public TenantRow Tenant { get; } = tenant;

    public string Id { get; } = entry.Id;

    public long Revision { get; } = entry.Revision;

    /// <summary>The expiration time, in UTC ticks.</summary>
    public long ExpiresAtTicks { get; } = entry.ExpiresAt?.UtcTicks ?? Never;

    public KeyScopes Scopes { get; } = entry.Scopes;

    public bool IsRemoved { get; } = entry.IsRemoved;

    public KeyEntry ToEntry(KeyHash hash) => new()
    {
        Revision = Revision,
        IsRemoved = IsRemoved,
        Hash = hash,
        Id = Id,
        Tenant = Tenant.Name,
        Scopes = Scopes,
        ExpiresAt = ExpiresAtTicks == Never ? null : new DateTimeOffset(ExpiresAtTicks, TimeSpan.Zero),
    };
}
