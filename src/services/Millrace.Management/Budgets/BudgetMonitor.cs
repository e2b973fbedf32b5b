using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Reports;
using Millrace.Management.Reports;
using Millrace.Management.Store;
using Millrace.Management.Tenants;

namespace Millrace.Management.Budgets;

/// <summary>
/// Compares usage with the budgets, and stores an alert in a tenant's settings when a threshold is reached. The feed
/// delivers the alert to edges and webhook senders. Every replica runs the monitor, and the first one stores the alert.
/// </summary>
internal sealed partial class BudgetMonitor(
    DatabaseConnector database, ExtrasRepository extras, ReportAccess access, IOptions<StoreOptions> options,
    TimeProvider time, ILogger<BudgetMonitor> log) : BackgroundService
{
    private const string Actor = "millrace";

    // A restored database reuses revisions, so the budgets are reloaded from time to time.
    private static readonly TimeSpan ReloadInterval = TimeSpan.FromMinutes(10);

    private readonly Dictionary<string, IReadOnlyList<TenantBudget>> _budgets = new(StringComparer.Ordinal);
    private long _revision;
    private long _loadedAt = time.GetTimestamp();

    /// <summary>Runs one comparison. Not thread-safe.</summary>
    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        _revision = await database.ReadAsync(db => LoadChangesAsync(db, cancellationToken));
        if (_budgets.Count == 0) return;
        var now = time.GetUtcNow();
        var counts = await access.Reports.CountConversionsAsync(
            _budgets.Keys, TenantBudget.GetMonth(now), cancellationToken);
        foreach (var failure in counts.Failures) LogIncomplete(failure.Message);
        foreach (var (tenant, used) in counts.ByTenant)
        {
            if (_budgets[tenant].All(budget => budget.WithUsage(used, now) == budget)) continue;
            await extras.UpdateBudgetsAsync(
                Actor, tenant, budgets => budgets.Select(budget => budget.WithUsage(used, now)), cancellationToken);
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(options.Value.BudgetInterval, time);
        await using var stop = stoppingToken.Register(timer.Dispose);
        while (await timer.WaitForNextTickAsync(CancellationToken.None))
        {
            try
            {
                await RunOnceAsync(stoppingToken);
            }
            catch (Exception exception) when (exception is ManagementStoreException or BillingReportException
                or IOException or InvalidDataException)
            {
                LogIncomplete(exception.Message);
            }
        }
    }

    // The settings are encrypted, so the database cannot select the tenants that have a budget.
    private async Task<long> LoadChangesAsync(ManagementDb db, CancellationToken cancellationToken)
    {
        if (time.GetElapsedTime(_loadedAt) > ReloadInterval)
        {
            _budgets.Clear();
            (_revision, _loadedAt) = (0, time.GetTimestamp());
        }
        var head = await db.Tenants.MaxAsync(row => (long?)row.Revision, cancellationToken) ?? 0;
        var changed = db.Tenants.AsNoTracking().Where(row => row.Revision > _revision && row.Extras != null);
        await foreach (var row in changed.AsAsyncEnumerable().WithCancellation(cancellationToken)) Track(row);
        return head;
    }

    private void Track(TenantRow row)
    {
        _budgets.Remove(row.Id);
        try
        {
            if (row.State != TenantState.Deleted && extras.Decrypt(row).Budgets is { } budgets)
                _budgets.Add(row.Id, budgets);
        }
        catch (InvalidDataException exception)
        {
            LogIncomplete(exception.Message);
        }
    }

    [LoggerMessage(7020, LogLevel.Warning, "Budgets can be exceeded unnoticed until this error is fixed: {Reason}")]
    private partial void LogIncomplete(string reason);
}
