using System.ComponentModel;
using Millrace.Core.Identity;

namespace Millrace.Core.Api;

/// <summary>The request body that sets a budget.</summary>
public record BudgetBody
{
    [Description("Number of conversions per calendar month (UTC), in all regions together.")]
    public required long Conversions { get; init; }

    [Description("Whether new conversions are rejected once the budget is used up. Otherwise, it only causes alerts.")]
    public required bool Hard { get; init; }
}

public sealed record BudgetForm : BudgetBody
{
    [Description("Who set the budget and can change it: operator or tenant.")]
    public required string Owner { get; init; }

    [Description("This month's state: ok, warning (80% is used) or exceeded (100% is used).")]
    public required string State { get; init; }

    public static BudgetForm From(TenantBudget budget, DateTimeOffset now) => new()
    {
        Owner = budget.Owner,
        Conversions = budget.Conversions,
        Hard = budget.IsHard,
        State = budget.GetReachedPercent(now) switch
        {
            TenantBudget.ExceededPercent => "exceeded",
            TenantBudget.WarningPercent => "warning",
            _ => "ok",
        },
    };
}

public sealed record BudgetsForm(
    [property: Description("At most one budget for each owner. Both apply.")] IReadOnlyList<BudgetForm> Budgets);
