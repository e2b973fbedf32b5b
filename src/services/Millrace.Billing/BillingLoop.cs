using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Billing.Archive;
using Millrace.Core.Usage;

namespace Millrace.Billing;

/// <summary>
/// Background service of the <c>bill</c> role. Periodically seals (finalizes) hourly usage and, if an archive store is
/// configured, archives old usage once a day. Months are billed only by an operator command, so that the usage can be
/// reviewed before invoices are issued.
/// </summary>
internal sealed partial class BillingLoop(
    BillingService billing, IEnumerable<ColdStore> cold, BillingHealth health, BillingMetrics metrics,
    IOptions<BillingOptions> options, TimeProvider time, ILogger<BillingLoop> logger) : BackgroundService
{
    private static readonly TimeSpan ArchiveInterval = TimeSpan.FromDays(1);
    private DateTimeOffset _archiveAt = DateTimeOffset.MinValue;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            // Aggregation blocks its thread, so yield first to avoid delaying host startup.
            await Task.Yield();
            while (true)
            {
                health.Unready = await TryRunOperationAsync("seal", SealAsync, stoppingToken);
                if (cold.Any() && time.GetUtcNow() >= _archiveAt) await ArchiveAsync(stoppingToken);
                await Task.Delay(options.Value.Interval, time, stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The host is stopping. Interrupted work resumes after the next startup.
        }
    }

    private async Task<BillingReport> SealAsync(CancellationToken cancellationToken)
    {
        var report = await billing.SealAsync(null, cancellationToken);
        health.IsBlocked = report.Failures.Count > 0;
        return report;
    }

    private async Task ArchiveAsync(CancellationToken cancellationToken)
    {
        if (await TryRunOperationAsync("archive", billing.ArchiveAsync, cancellationToken) is null)
            _archiveAt = time.GetUtcNow() + ArchiveInterval;
    }

    private async Task<string?> TryRunOperationAsync(
        string act, Func<CancellationToken, Task<BillingReport>> run, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        try
        {
            var report = await run(cancellationToken);
            metrics.RecordReport(report);
            foreach (var failure in report.Failures) LogOpen(act, failure);
            LogEnded(act, report.Lines.Count > 0 ? report.Lines[^1] : "");
            metrics.RecordRun(act, isGood: true, time.GetElapsedTime(start));
            return null;
        }
        catch (Exception exception) when (exception is IOException or UsageLedgerException or InvalidDataException)
        {
            LogFailed(act, exception);
            metrics.RecordRun(act, isGood: false, time.GetElapsedTime(start));
            return $"{act}: {exception.Message}";
        }
    }

    [LoggerMessage(9000, LogLevel.Information, "Billing operation '{Act}' finished: {Result}")]
    private partial void LogEnded(string act, string result);

    [LoggerMessage(9001, LogLevel.Warning, "Billing operation '{Act}' is incomplete: {Reason}")]
    private partial void LogOpen(string act, string reason);

    [LoggerMessage(9002, LogLevel.Error, "Billing operation '{Act}' failed and will be retried")]
    private partial void LogFailed(string act, Exception exception);
}
