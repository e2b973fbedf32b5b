using System.Globalization;
using System.Text.Json.Serialization;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Operators;

/// <summary>The price of one unit of usage in <see cref="PlanTerms"/>.</summary>
public sealed class PlanCharge
{
    /// <summary>The billing units, with the number of units that a new price applies to.</summary>
    public static IReadOnlyList<(string Name, string Label, long PerUnits)> Units { get; } =
    [
        ("standard-results", "Converted images", 1000), ("avif-results", "AVIF images", 1000),
        ("animation-results", "Animations", 1000), ("cache-hits", "Cache hits", 1000),
        ("pixels", "Source pixels", 1_000_000_000), ("bytes-in", "Bytes received", 1_000_000_000),
        ("bytes-out", "Bytes sent", 1_000_000_000), ("stored-bytes", "Stored bytes", 1_000_000_000),
    ];

    public required string Unit { get; init; }

    public long IncludedUnits { get; set; }

    public long PerUnits { get; set; }

    /// <summary>The tiers in ascending order. Only the last tier has no upper bound.</summary>
    public List<PlanTier> Tiers { get; init; } = [new()];

    [JsonIgnore]
    public string Label => Units.FirstOrDefault(unit => unit.Name == Unit).Label ?? Unit;

    /// <summary>Adds a bounded tier before the last one.</summary>
    public void AddTier() => Tiers.Insert(Tiers.Count - 1, new PlanTier
    {
        UpToUnits = Math.Max(Tiers.Max(tier => tier.UpToUnits) ?? 0, IncludedUnits) + (100 * PerUnits),
        PriceMicros = Tiers[^1].PriceMicros,
    });

    /// <summary>Describes the prices, for example "1,000 included, then 0.50 EUR per 1,000".</summary>
    public string Describe(string currency)
    {
        var tiers = Tiers.Select(tier => string.Create(
                CultureInfo.InvariantCulture, $"{tier.Price:#,0.00####} {currency} per {FormatUnits(PerUnits)}")
            + (tier.UpToUnits is { } bound ? $" up to {FormatUnits(bound)}" : ""));
        if (IncludedUnits > 0) tiers = tiers.Prepend($"{FormatUnits(IncludedUnits)} included");
        return string.Join(", then ", tiers);
    }

    private string FormatUnits(long units) => Format.ExactUnits(units, Unit);
}

/// <summary>The price for a range of monthly usage.</summary>
public sealed class PlanTier
{
    public long? UpToUnits { get; set; }

    public long PriceMicros { get; set; }

    [JsonIgnore]
    public decimal Price
    {
        get => PriceMicros / PlanTerms.Micros;
        set => PriceMicros = (long)(value * PlanTerms.Micros);
    }
}
