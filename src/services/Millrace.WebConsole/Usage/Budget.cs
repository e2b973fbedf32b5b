using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Usage;

/// <summary>The response of the management API's <c>budget</c> route.</summary>
internal sealed record BudgetList(IReadOnlyList<Budget> Budgets);

internal sealed record Budget(string Owner, long Conversions, bool Hard, string State)
{
    public Tone Tone => State switch { "ok" => Tone.Good, "warning" => Tone.Warning, _ => Tone.Bad };

    public string Describe(bool isForTenant)
    {
        var owner = isForTenant && Owner == "tenant" ? "Your" : $"The {Owner}'s";
        var used = State switch { "ok" => "active", "warning" => "at least 80% used", _ => "used up" };
        var effect = !Hard ? "It does not stop conversions."
            : State == "exceeded" ? "New conversions are rejected, and cached images are still served."
            : "At 100%, new conversions will be rejected.";
        var unit = Conversions == 1 ? "conversion" : "conversions";
        return $"{owner} monthly budget of {Format.Count(Conversions)} {unit} is {used}. {effect}";
    }
}
