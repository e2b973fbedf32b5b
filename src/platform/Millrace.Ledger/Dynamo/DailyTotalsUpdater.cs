using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Millrace.Core.Usage;

namespace Millrace.Ledger.Dynamo;

/// <summary>Updates the <see cref="DailyTotals"/> in the background of every edge and worker.</summary>
internal sealed partial class DailyTotalsUpdater(
    DynamoLedger ledger, TimeProvider time, ILogger<DailyTotalsUpdater> logger) : BackgroundService
{
    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(10);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(Interval, time, stoppingToken);
                if (ledger.IsRecorder) await ledger.Totals.UpdateAsync(time.GetUtcNow(), stoppingToken);
            }
            catch (UsageLedgerException exception)
            {
                LogFailed(exception.Message);
            }
            catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
            {
                // The host is stopping.
            }
        }
    }

    [LoggerMessage(8512, LogLevel.Warning,
        "Updating the daily usage totals failed and will be retried. Reports are correct but may be slow. {Reason}")]
    private partial void LogFailed(string reason);
}
