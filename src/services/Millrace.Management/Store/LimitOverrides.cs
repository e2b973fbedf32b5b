using Millrace.Core.Plans;
using Millrace.Core.Tickets;

namespace Millrace.Management.Store;

/// <summary>A tenant's overrides of its plan's limits. A null property inherits the plan's value.</summary>
public sealed record LimitOverrides
{
    /// <summary>Overrides <see cref="TenantLimits.RequestsPerSecond"/>.</summary>
    public double? RequestsPerSecond { get; init; }

    /// <summary>Overrides <see cref="TenantLimits.Burst"/>.</summary>
    public int? Burst { get; init; }

    /// <summary>Overrides <see cref="TenantLimits.InFlight"/>.</summary>
    public int? InFlight { get; init; }

    /// <summary>Overrides <see cref="TenantLimits.JobsOpen"/>.</summary>
    public int? JobsOpen { get; init; }

    /// <summary>Overrides <see cref="TenantLimits.BytesMax"/>.</summary>
    public long? BytesMax { get; init; }

    /// <summary>Overrides <see cref="TenantLimits.PixelsMax"/>.</summary>
    public long? PixelsMax { get; init; }

    /// <summary>Overrides <see cref="TenantLimits.Lanes"/>.</summary>
    public IReadOnlyList<Lane>? Lanes { get; init; }

    /// <summary>Overrides <see cref="TenantLimits.Retention"/>.</summary>
    public TimeSpan? Retention { get; init; }

    /// <summary>Overrides <see cref="TenantLimits.StoredBytesMax"/>.</summary>
    public long? StoredBytesMax { get; init; }

    /// <summary>An instance that overrides nothing.</summary>
    public static LimitOverrides None { get; } = new();

    /// <summary>Returns the plan's limits with these overrides applied.</summary>
    public TenantLimits ApplyTo(TenantLimits plan) => new()
    {
        RequestsPerSecond = RequestsPerSecond ?? plan.RequestsPerSecond,
        Burst = Burst ?? plan.Burst,
        InFlight = InFlight ?? plan.InFlight,
        JobsOpen = JobsOpen ?? plan.JobsOpen,
        BytesMax = BytesMax ?? plan.BytesMax,
        PixelsMax = PixelsMax ?? plan.PixelsMax,
        Lanes = Lanes ?? plan.Lanes,
        Retention = Retention ?? plan.Retention,
        StoredBytesMax = StoredBytesMax ?? plan.StoredBytesMax,
    };
}
