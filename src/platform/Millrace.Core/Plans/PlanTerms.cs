namespace Millrace.Core.Plans;

/// <summary>The limits and prices of one version of a plan. Immutable once the version is in effect.</summary>
public sealed record PlanTerms
{
    /// <summary>The default limits for tenants on the plan.</summary>
    public required TenantLimits Limits { get; init; }

    /// <summary>The three-letter uppercase ISO 4217 currency code, for example <c>EUR</c>.</summary>
    public required string Currency { get; init; }

    /// <summary>The monthly fee, in millionths of the currency unit. Minimum: 0. Default: 0.</summary>
    public long MonthlyMicros { get; init; }

    /// <summary>The usage-based charges, at most one per unit. Units that are not listed are free.</summary>
    public IReadOnlyList<PlanCharge> Charges { get; init; } = [];
}

/// <summary>The pricing of one usage unit.</summary>
/// <param name="IncludedUnits">The number of units per month included in the monthly fee. At least 0.</param>
/// <param name="PerUnits">The number of units that each price applies to, for example 1,000. At least 1.</param>
/// <param name="Tiers">
/// The prices for usage beyond the included units: 1 to <see cref="PlanRules.TiersMax"/> tiers in ascending order of
/// upper bound. The last tier is unbounded.
/// </param>
public sealed record PlanCharge(UsageUnit Unit, long IncludedUnits, long PerUnits, IReadOnlyList<PriceTier> Tiers);

/// <summary>The price for a range of monthly usage.</summary>
/// <param name="UpToUnits">
/// The upper bound in units per month, counting the included units. Null means unbounded.
/// </param>
/// <param name="PriceMicros">
/// The price of <see cref="PlanCharge.PerUnits"/> units, in millionths of the currency unit. At least 0.
/// </param>
public sealed record PriceTier(long? UpToUnits, long PriceMicros);

/// <summary>A unit of billable usage. The numeric values are stored.</summary>
public enum UsageUnit
{
    /// <summary>Output images in the <see cref="Usage.UsageClass.Standard"/> usage class.</summary>
    StandardResults = 0,

    /// <summary>Output images in the <see cref="Usage.UsageClass.Avif"/> usage class.</summary>
    AvifResults = 1,

    /// <summary>Output images in the <see cref="Usage.UsageClass.Animation"/> usage class.</summary>
    AnimationResults = 2,

    /// <summary>Pixels in source images.</summary>
    Pixels = 3,

    /// <summary>Bytes of source images.</summary>
    BytesIn = 4,

    /// <summary>Bytes of output images.</summary>
    BytesOut = 5,

    /// <summary>Responses in the <see cref="Usage.UsageClass.Hit"/> usage class.</summary>
    CacheHits = 6,

    /// <summary>Bytes of stored originals, as the month's average of the daily peaks.</summary>
    StoredBytes = 7,
}
