using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using Millrace.Core.Plans;
using Millrace.Core.Tickets;

namespace Millrace.Billing.Plans;

/// <summary>
/// Loads plans and their assignment to tenants from a JSON file. Intended for deployments without the management
/// service and for testing prices.
/// </summary>
public sealed class PlanFile : IPlanHistory
{
    private readonly List<PlanPeriod> _planPeriods;

    private PlanFile(List<PlanPeriod> planPeriods) => _planPeriods = planPeriods;

    /// <summary>Reads a plan file.</summary>
    /// <exception cref="IOException">The file could not be read.</exception>
    /// <exception cref="InvalidDataException">The file is too large or is not a valid plan file.</exception>
    public static PlanFile Read(string path) => Parse(PlanFileReader.Load(path), path);

    /// <summary>Parses the JSON contents of a plan file.</summary>
    /// <param name="name">The file name to use in error messages.</param>
    /// <exception cref="InvalidDataException">The text is not a valid plan file.</exception>
    public static PlanFile Parse(byte[] text, string name)
    {
        var type = PlanFileJson.Default.PlanFileDto;
        var form = PlanFileReader.Parse(text, name, type).Deserialize(type)!;
        var failures = form.Validate().ToList();
        if (failures.Count > 0) throw new InvalidDataException($"'{name}': {string.Join(" ", failures)}");
        return new([.. form.ToPeriods()]);
    }

    public async IAsyncEnumerable<PlanPeriod> ReadAsync(
        DateTimeOffset from, DateTimeOffset until, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await Task.CompletedTask;
        foreach (var planPeriod in _planPeriods)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (planPeriod.Overlaps(from, until)) yield return planPeriod;
        }
    }
}

/// <summary>The JSON structure of a plan file.</summary>
internal sealed record PlanFileDto
{
    public required IReadOnlyDictionary<string, IReadOnlyList<PlanFileVersionDto>> Plans { get; init; }

    public required IReadOnlyDictionary<string, IReadOnlyList<PlanChoice>> Tenants { get; init; }

    /// <summary>The names to print on invoices, by tenant.</summary>
    public IReadOnlyDictionary<string, string>? Names { get; init; }

    public IEnumerable<string> Validate() => ValidatePlans().Concat(ValidateTenants());

    private IEnumerable<string> ValidatePlans()
    {
        foreach (var (name, versions) in Plans)
        {
            if (versions.Count == 0) yield return $"Plan '{name}' must have at least one version.";
            if (!IsAscending(versions.Select(version => version.From)))
                yield return $"The versions of plan '{name}' must be in chronological order.";
            foreach (var failure in versions.SelectMany(version => version.Validate()).Distinct())
                yield return $"Plan '{name}': {failure}";
        }
    }

    private IEnumerable<string> ValidateTenants()
    {
        foreach (var tenant in (Names?.Keys ?? []).Where(tenant => !Tenants.ContainsKey(tenant)))
            yield return $"'names' refers to the tenant '{tenant}', which is not listed in 'tenants'.";
        foreach (var (tenant, choices) in Tenants)
        {
            if (!IsAscending(choices.Select(choice => choice.From)))
                yield return $"The plans of tenant '{tenant}' must be in chronological order.";
            foreach (var choice in choices.Where(choice => !Plans.ContainsKey(choice.Plan)))
                yield return $"Tenant '{tenant}' refers to the plan '{choice.Plan}', which does not exist.";
        }
    }

    public IEnumerable<PlanPeriod> ToPeriods()
    {
        var versions = Plans.ToDictionary(
            plan => plan.Key,
            plan => (IReadOnlyList<PriceVersion>)[.. plan.Value.Select(
                (version, index) => new PriceVersion(index + 1, version.From, version.ToPrices()))]);
        return Tenants.OrderBy(tenant => tenant.Key, StringComparer.Ordinal)
            .SelectMany(tenant => PlanPeriods.Build(tenant.Key, tenant.Value, plan => versions[plan]))
            .Select(planPeriod => planPeriod with { TenantName = Names?.GetValueOrDefault(planPeriod.Tenant) });
    }

    private static bool IsAscending(IEnumerable<DateTimeOffset> times) =>
        times.Zip(times.Skip(1)).All(pair => pair.First < pair.Second);
}

/// <summary>The JSON structure of a plan version.</summary>
internal sealed record PlanFileVersionDto
{
    public required DateTimeOffset From { get; init; }

    public required string Currency { get; init; }

    public long MonthlyMicros { get; init; }

    // Source-generated deserializers discard the default of an init property.
    public IReadOnlyList<PlanCharge> Charges { get; set; } = [];

    public PlanPrices ToPrices() => new(Currency, MonthlyMicros, Charges);

    public IEnumerable<string> Validate() => PlanRules.Validate(
        new PlanTerms
        {
            Limits = PlaceholderLimits,
            Currency = Currency,
            MonthlyMicros = MonthlyMicros,
            Charges = Charges
        });

    // Limits are irrelevant for billing, but PlanRules needs valid limits in order to validate the prices.
    private static TenantLimits PlaceholderLimits { get; } = new()
    {
        RequestsPerSecond = 1,
        Burst = 1,
        InFlight = 1,
        JobsOpen = 1,
        BytesMax = 1,
        PixelsMax = 1,
        Lanes = [Lane.Interactive],
        Retention = TimeSpan.FromDays(1),
    };
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = false)]
[JsonSerializable(typeof(PlanFileDto))]
internal sealed partial class PlanFileJson : JsonSerializerContext;
