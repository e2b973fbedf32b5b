namespace Millrace.Core.Identity;

/// <summary>A limit on a tenant's conversions per calendar month (UTC), in all regions together.</summary>
/// <param name="Owner">Who set the budget and can change it: <see cref="Operator"/> or <see cref="Tenant"/>.</param>
/// <param name="IsHard">Whether conversions are rejected once the budget is used up.</param>
/// <param name="Alerts">The thresholds that the usage has reached. An alert applies only in its own month.</param>
public sealed record TenantBudget(string Owner, long Conversions, bool IsHard, IReadOnlyList<BudgetAlert> Alerts)
{
    public const string Operator = "operator";
    public const string Tenant = "tenant";
    public const long ConversionsMax = 1_000_000_000_000;
    public const int WarningPercent = 80;
    public const int ExceededPercent = 100;

    private static readonly int[] Thresholds = [WarningPercent, ExceededPercent];

    /// <summary>Returns the start of the month that contains a time.</summary>
    public static DateTimeOffset GetMonth(DateTimeOffset at) =>
        new(at.UtcDateTime.Year, at.UtcDateTime.Month, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Returns the highest threshold that was reached in the current month, or 0.</summary>
    public int GetReachedPercent(DateTimeOffset now) => GetAlerts(now).Max(alert => (int?)alert.Percent) ?? 0;

    /// <summary>
    /// Adds the alerts for newly reached thresholds, or returns this instance if there are none. A lower count never
    /// withdraws an alert, because it only means that a region could not be read.
    /// </summary>
    public TenantBudget WithUsage(long used, DateTimeOffset now)
    {
        var added = Thresholds.Where(percent => percent > GetReachedPercent(now) && Reaches(used, percent, Conversions))
            .Select(percent => new BudgetAlert(Guid.CreateVersion7(now), now, percent, used)).ToList();
        return added.Count == 0 ? this : this with { Alerts = [.. GetAlerts(now), .. added] };
    }

    /// <summary>Changes the limit, and keeps the alerts that are also true of the new limit.</summary>
    public TenantBudget WithLimit(long conversions, bool isHard) =>
        new(Owner, conversions, isHard, [.. Alerts.Where(alert => Reaches(alert.Used, alert.Percent, conversions))]);

    /// <summary>Checks a deserialized value, in which any field can be missing.</summary>
    internal bool IsValid() => Owner is not null && Alerts is not null && Alerts.All(alert => alert is not null);

    private static bool Reaches(long used, int percent, long limit) => used * 100 >= limit * percent;

    private IEnumerable<BudgetAlert> GetAlerts(DateTimeOffset now) =>
        Alerts.Where(alert => GetMonth(alert.At) == GetMonth(now));
}

/// <summary>Records that a tenant's usage reached a percentage of a budget.</summary>
/// <param name="Used">The month's conversions at that time.</param>
public sealed record BudgetAlert(Guid Id, DateTimeOffset At, int Percent, long Used);
