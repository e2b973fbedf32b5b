using System.Globalization;
using Millrace.WebConsole.Api;

namespace Millrace.WebConsole.Usage;

/// <summary>Shows one month of a tenant's usage.</summary>
public sealed partial class UsageView
{
    private const int MonthsShown = 12;
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(10);
    private static readonly string[] Groupings = ["By class", "By region"];

    private int _monthsAgo;
    private bool _isByRegion;

    private DateOnly GetMonth(int monthsAgo)
    {
        var now = Time.GetUtcNow();
        return new DateOnly(now.Year, now.Month, 1).AddMonths(-monthsAgo);
    }

    private async Task<UsageMonth> LoadAsync(CancellationToken token)
    {
        var start = GetMonth(_monthsAgo);
        var range = string.Create(CultureInfo.InvariantCulture, $"from={start:O}&to={start.AddMonths(1):O}");
        if (Session.IsOpen)
        {
            var usage = await Session.Edge.GetAsync<Core.Api.UsagePage>(
                $"v1/account/usage?granularity=day&{range}", token);
            return UsageMonth.From(start, usage);
        }
        var report = await Session.Management.GetAsync<UsageReport>($"{TenantPath}/usage-report?{range}", token);
        var hasCost = _monthsAgo == 0 && Session.Tenant is not { IsFreeSite: true };
        var cost = hasCost ? await LoadCostAsync(token) : null;
        return new(start, report.Usage, report.Total, cost) { Regions = report.Regions, Storage = report.Storage };
    }

    // The usage remains useful if the cost cannot be calculated.
    private async Task<UsageStat> LoadCostAsync(CancellationToken token)
    {
        var cost = new UsageStat("usage-cost", "Cost so far", UsageMonth.Unknown, null);
        try
        {
            var month = await Session.Management.GetAsync<InvoicePreview>($"{TenantPath}/invoices/preview", token);
            return month.Invoices.Count == 0
                ? cost with { Value = "None", Hint = "No charges this month" }
                : cost with
                {
                    Value = string.Join(" + ", month.Invoices.Select(invoice => invoice.FormatTotal())),
                    Hint = month.Invoices.SelectMany(invoice => invoice.Lines)
                        .Any(line => line.Kind == "monthly" && line.FormatPeriod() is not null)
                            ? "With prorated fee"
                            : "With monthly fee",
                };
        }
        catch (ApiException error)
        {
            return cost with { Warning = $"The cost is unknown. {error.Message}" };
        }
    }
}
