using Millrace.Core.Tickets;

namespace Millrace.Core.Plans;

/// <summary>Validates plans and tenant limits.</summary>
public static class PlanRules
{
    /// <summary>The maximum number of price tiers in a charge.</summary>
    public const int TiersMax = 16;

    /// <summary>The upper bound for both the request rate per second and the burst size.</summary>
    public const int RequestsMax = 1_000_000;

    /// <summary>The upper bound for the number of concurrent conversions.</summary>
    public const int InFlightMax = 100_000;

    /// <summary>The upper bound for the number of unfinished jobs.</summary>
    public const int JobsOpenMax = 10_000_000;

    /// <summary>The maximum monthly or tier price: one million currency units, expressed in millionths.</summary>
    public const long PriceMicrosMax = 1_000_000_000_000;

    /// <summary>The maximum retention period.</summary>
    public static readonly TimeSpan RetentionMax = TimeSpan.FromDays(3650);

    /// <summary>
    /// Returns one message for each validation error in a plan, or an empty list if the plan is valid.
    /// </summary>
    public static IReadOnlyList<string> Validate(PlanTerms terms)
    {
        var failures = new List<string>(Validate(terms.Limits));
        if (!CurrencyCodes.Exists(terms.Currency))
            failures.Add("currency must be the uppercase ISO 4217 code of a currency, for example EUR.");
        if (terms.MonthlyMicros is < 0 or > PriceMicrosMax)
            failures.Add($"monthlyMicros must be between 0 and {PriceMicrosMax}.");
        if (terms.Charges.Select(charge => charge.Unit).Distinct().Count() != terms.Charges.Count)
            failures.Add("charges must not contain the same unit more than once.");
        failures.AddRange(terms.Charges.SelectMany(Validate));
        return failures;
    }

    /// <summary>Returns one message for each invalid limit, or an empty list if all limits are valid.</summary>
    public static IReadOnlyList<string> Validate(TenantLimits limits)
    {
        var failures = new List<string>();
        if (!(limits.RequestsPerSecond is > 0 and <= RequestsMax))
            failures.Add($"requestsPerSecond must be greater than 0 and at most {RequestsMax}.");
        if (limits.Burst is < 1 or > RequestsMax) failures.Add($"burst must be between 1 and {RequestsMax}.");
        if (limits.InFlight is < 1 or > InFlightMax) failures.Add($"inFlight must be between 1 and {InFlightMax}.");
        if (limits.JobsOpen is < 1 or > JobsOpenMax) failures.Add($"jobsOpen must be between 1 and {JobsOpenMax}.");
        failures.AddRange(ValidateSizes(limits));
        if (limits.Retention <= TimeSpan.Zero || limits.Retention > RetentionMax)
            failures.Add($"retention must be greater than 0 and at most {RetentionMax.TotalDays} days.");
        if (!AreLanesValid(limits.Lanes))
            failures.Add("lanes must list at least one queue ('interactive', 'heavy' or 'bulk'), without duplicates.");
        return failures;
    }

    private static IEnumerable<string> ValidateSizes(TenantLimits limits)
    {
        if (limits.BytesMax < 1) yield return "bytesMax must be at least 1.";
        if (limits.PixelsMax < 1) yield return "pixelsMax must be at least 1.";
        if (limits.StoredBytesMax < 0) yield return "storedBytesMax must be at least 0. Omit it for no limit.";
    }

    private static bool AreLanesValid(IReadOnlyList<Lane>? lanes) =>
        lanes is { Count: > 0 } && lanes.All(Lanes.Images.Contains) && lanes.Distinct().Count() == lanes.Count;

    private static IEnumerable<string> Validate(PlanCharge charge)
    {
        if (!Enum.IsDefined(charge.Unit)) yield return "charges contains an unknown unit.";
        if (charge.IncludedUnits < 0) yield return $"charges: includedUnits for {charge.Unit} must be at least 0.";
        if (charge.PerUnits < 1) yield return $"charges: perUnits for {charge.Unit} must be at least 1.";
        if (!AreTiersValid(charge.Tiers))
        {
            yield return $"charges: {charge.Unit} must have 1 to {TiersMax} tiers with ascending upper bounds. "
                + $"The last tier, and no other, must omit upToUnits. Prices must be between 0 and {PriceMicrosMax}.";
        }
    }

    private static bool AreTiersValid(IReadOnlyList<PriceTier>? tiers)
    {
        if (tiers is not { Count: >= 1 and <= TiersMax } || tiers[^1].UpToUnits is not null) return false;
        if (tiers.Any(tier => tier.PriceMicros is < 0 or > PriceMicrosMax)) return false;
        var before = 0L;
        foreach (var tier in tiers.SkipLast(1))
        {
            if (tier.UpToUnits is not { } end || end <= before) return false;
            before = end;
        }
        return true;
    }
}
