using System.Text.Json.Serialization;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Operators;

/// <summary>
/// A plan's limits and prices in the admin API. The classes are mutable because forms bind to them. Properties in
/// other units are views of the API's values, so values that are not edited are sent back exactly.
/// </summary>
public class PlanTerms
{
    internal const decimal Micros = 1_000_000;

    private const string Free = "Free";

    public PlanLimits Limits { get; init; } = new();

    public string Currency { get; set; } = "EUR";

    public long MonthlyMicros { get; set; }

    public List<PlanCharge> Charges { get; init; } = [];

    [JsonIgnore]
    public decimal MonthlyFee { get => MonthlyMicros / Micros; set => MonthlyMicros = (long)(value * Micros); }

    /// <summary>Returns the request body for these terms, without the properties of a derived class.</summary>
    public PlanTerms ToBody() => new()
    {
        Limits = Limits,
        Currency = Currency,
        MonthlyMicros = MonthlyMicros,
        Charges = Charges,
    };

    /// <summary>Describes the monthly fee and each usage price.</summary>
    public IEnumerable<(string Name, string Value)> DescribePrices() => Charges
        .Select(charge => (charge.Label, charge.Describe(Currency)))
        .Prepend(("Monthly fee", Format.Money(MonthlyFee, Currency)));

    /// <summary>Lists the prices and then the limits that differ in other terms.</summary>
    public List<ValueChange> Compare(PlanTerms other)
    {
        var before = DescribePrices().Concat(Limits.Describe()).ToDictionary();
        var after = other.DescribePrices().Concat(other.Limits.Describe()).ToDictionary();
        var names = other.DescribePrices().Select(price => price.Name).Union(before.Keys);
        var all = names.Select(name => new ValueChange(
            name, before.GetValueOrDefault(name, Free), after.GetValueOrDefault(name, Free)));
        return [.. all.Where(change => change.Before != change.After)];
    }
}

/// <summary>A plan or one of its versions.</summary>
public sealed class PlanRecord : PlanTerms
{
    public required string Plan { get; init; }

    public required int Version { get; init; }

    /// <summary>The time at which the version took effect. Null except in the list of versions.</summary>
    public DateTimeOffset? From { get; init; }
}
