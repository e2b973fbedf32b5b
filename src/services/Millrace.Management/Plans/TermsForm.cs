using System.ComponentModel;
using System.Text.Json.Serialization;
using Millrace.Core.Plans;
using Millrace.Management.Responses;

namespace Millrace.Management.Plans;

/// <summary>The request body that defines a plan's limits and prices.</summary>
internal record TermsForm
{
    [Description("Default limits for tenants on this plan.")]
    public required LimitsForm Limits { get; init; }

    [Description("ISO 4217 currency code, for example EUR.")]
    public required string Currency { get; init; }

    // Properties with defaults use set, because source-generated deserializers discard the defaults of init properties.
    [Description("Fixed fee per calendar month, in millionths of the currency unit. Minimum: 0.")]
    public long MonthlyMicros { get; set; }

    [Description("Usage-based charges, at most one for each billing unit. Units that are not listed are free.")]
    public IReadOnlyList<ChargeForm> Charges { get; set; } = [];

    public Result<PlanTerms, Problem> Parse()
    {
        var limits = Limits.Parse();
        if (!limits.IsSuccess) return limits.Error;
        var charges = Charges.Select(charge => charge.ToCharge()).ToList();
        if (charges.Contains(null))
            return FieldProblem.Invalid("charges", "a charge has an unknown unit", ChargeForm.UnitsAllowed);
        return new PlanTerms
        {
            Limits = limits.Value,
            Currency = Currency,
            MonthlyMicros = MonthlyMicros,
            Charges = [.. charges.OfType<PlanCharge>()],
        };
    }
}

/// <summary>The prices of a tenant's plan.</summary>
internal sealed record PricesForm(
    [property: Description("ISO 4217 currency code.")] string Currency,
    [property: Description("Fixed fee per calendar month, in millionths of the currency unit.")] long MonthlyMicros,
    [property: Description("Usage-based charges.")] IReadOnlyList<ChargeForm> Charges);

/// <summary>The API representation of a <see cref="PlanCharge"/>.</summary>
internal sealed record ChargeForm
{
    public const string UnitsAllowed =
        "standard-results, avif-results, animation-results, pixels, bytes-in, bytes-out, cache-hits or stored-bytes";

    private static readonly (string Name, UsageUnit Unit)[] Units =
    [
        ("standard-results", UsageUnit.StandardResults), ("avif-results", UsageUnit.AvifResults),
        ("animation-results", UsageUnit.AnimationResults), ("pixels", UsageUnit.Pixels),
        ("bytes-in", UsageUnit.BytesIn), ("bytes-out", UsageUnit.BytesOut),
        ("cache-hits", UsageUnit.CacheHits), ("stored-bytes", UsageUnit.StoredBytes),
    ];

    [Description("Unit of usage: " + UnitsAllowed + ".")]
    public required string Unit { get; init; }

    [Description("Number of units per month included in the monthly fee. Minimum: 0.")]
    public long IncludedUnits { get; set; }

    [Description("Number of units to which a tier's price applies, for example 1000. Minimum: 1.")]
    public long PerUnits { get; set; } = 1;

    [Description("1 to 16 price tiers for usage beyond the included units, in ascending order of upToUnits. "
        + "The last tier must omit upToUnits.")]
    public required IReadOnlyList<TierForm> Tiers { get; init; }

    public static ChargeForm Create(PlanCharge charge) => new()
    {
        Unit = Array.Find(Units, each => each.Unit == charge.Unit).Name,
        IncludedUnits = charge.IncludedUnits,
        PerUnits = charge.PerUnits,
        Tiers = [.. charge.Tiers.Select(each => new TierForm
        {
            UpToUnits = each.UpToUnits,
            PriceMicros = each.PriceMicros,
        })],
    };

    /// <summary>Converts the charge. Returns null if the unit is unknown.</summary>
    public PlanCharge? ToCharge() => Array.FindIndex(Units, each => each.Name == Unit) is >= 0 and var index
        ? new PlanCharge(
            Units[index].Unit, IncludedUnits, PerUnits,
            [.. Tiers.Select(each => new PriceTier(each.UpToUnits, each.PriceMicros))])
        : null;
}

/// <summary>The API representation of a <see cref="PriceTier"/>.</summary>
internal sealed record TierForm
{
    [Description("Upper bound of the tier in units per month, counting the units included in the monthly fee. "
        + "Omit for a tier with no upper bound.")]
    public long? UpToUnits { get; init; }

    [Description("Price for the number of units given by perUnits, in millionths of the currency unit. Minimum: 0.")]
    public required long PriceMicros { get; init; }
}

/// <summary>A plan or plan version in an API response.</summary>
internal sealed record PlanForm : TermsForm
{
    [Description("Plan name.")]
    public required string Plan { get; init; }

    [Description("Version number, starting at 1.")]
    public required int Version { get; init; }

    [Description("Time at which this version took effect. Included only when listing versions.")]
    public DateTimeOffset? From { get; init; }

    public static PlanForm Create(PlanView view) => Create(view.Plan, view.Version, null, view.Terms);

    public static PlanForm Create(string plan, PlanVersion version) =>
        Create(plan, version.Version, version.From, version.Terms);

    private static PlanForm Create(string plan, int version, DateTimeOffset? from, PlanTerms terms) => new()
    {
        Plan = plan,
        Version = version,
        From = from,
        Limits = LimitsForm.From(terms.Limits),
        Currency = terms.Currency,
        MonthlyMicros = terms.MonthlyMicros,
        Charges = [.. terms.Charges.Select(ChargeForm.Create)],
    };
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true)]
[JsonSerializable(typeof(TermsForm))]
[JsonSerializable(typeof(PlanForm))]
[JsonSerializable(typeof(Page<PlanForm>))]
internal sealed partial class PlanJson : JsonSerializerContext;
