using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Usage;

/// <summary>Presents a budget.</summary>
internal static class BudgetText
{
    public static Tone GetTone(this BudgetForm budget) =>
        budget.State switch { "ok" => Tone.Good, "warning" => Tone.Warning, _ => Tone.Bad };

    public static string Describe(this BudgetForm budget, bool isForTenant)
    {
        var owner = isForTenant && budget.Owner == "tenant" ? "Your" : $"The {budget.Owner}'s";
        var used = budget.State switch { "ok" => "active", "warning" => "at least 80% used", _ => "used up" };
        var effect = !budget.Hard ? "It does not stop conversions."
            : budget.State == "exceeded" ? "New conversions are rejected, and cached images are still served."
            : "At 100%, new conversions will be rejected.";
        var unit = budget.Conversions == 1 ? "conversion" : "conversions";
        var advice = isForTenant && budget.Owner != "tenant" ? " Only the operator can change it." : "";
        return $"{owner} monthly budget of {Format.Count(budget.Conversions)} {unit} is {used}. {effect}{advice}";
    }
}
