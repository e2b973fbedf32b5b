using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Retries;
using Millrace.Webhooks.Budgets;

namespace Millrace.Webhooks.Retries;

/// <summary>A background service that enqueues due retries and budget alerts, and cleans up the delivery log.</summary>
internal sealed partial class RetryScheduler(
    DueAttemptScanner due, DeliveryLogSweeper sweep, BudgetAlertScanner alerts, Jitter jitter,
    IOptions<SenderOptions> options, TimeProvider time, ILogger<RetryScheduler> logger) : BackgroundService
{
    // Minimum polling interval while the object store or the queue is unavailable.
    private static readonly TimeSpan FaultInterval = TimeSpan.FromSeconds(10);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.WhenAll(
        RepeatAsync(
            async token => await due.ScanAsync(token) >= options.Value.LookMax, options.Value.LookInterval,
            stoppingToken),
        RepeatAsync(ScanAlertsAsync, BudgetAlertScanner.Interval, stoppingToken),
        RepeatAsync(sweep.SweepAsync, options.Value.SweepInterval, stoppingToken));

    private async Task<bool> ScanAlertsAsync(CancellationToken cancellationToken)
    {
        await alerts.ScanAsync(cancellationToken);
        return false;
    }

    // A full batch indicates that more work remains, so the next pass starts immediately.
    private async Task RepeatAsync(
        Func<CancellationToken, Task<bool>> hasMore, TimeSpan interval, CancellationToken stopping)
    {
        var wait = interval;
        while (await TryDelayAsync(jitter.Around(wait), stopping))
        {
            try
            {
                wait = await hasMore(stopping) ? TimeSpan.Zero : interval;
            }
            catch (Exception exception) when (exception is IOException or TimeoutException)
            {
                LogFault(exception.Message);
                wait = interval > FaultInterval ? interval : FaultInterval;
            }
            catch (OperationCanceledException) when (stopping.IsCancellationRequested)
            {
                return;
            }
        }
    }

    private async Task<bool> TryDelayAsync(TimeSpan wait, CancellationToken stopping)
    {
        try
        {
            await Task.Delay(wait, time, stopping);
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    [LoggerMessage(6031, LogLevel.Warning,
        "Webhook retries or delivery log cleanup are delayed by an object store or queue error: {Reason}")]
    private partial void LogFault(string reason);
}
