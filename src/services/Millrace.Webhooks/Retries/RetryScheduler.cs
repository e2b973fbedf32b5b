using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Retries;

namespace Millrace.Webhooks.Retries;

/// <summary>Looks for tries to come, and now and then sweeps the log, for as long as the host runs.</summary>
internal sealed partial class RetryScheduler(
    DueScan due, LogSweep sweep, Jitter jitter, IOptions<SenderOptions> options, TimeProvider time,
    ILogger<RetryScheduler> logger) : BackgroundService
{
    // While the store is away: it is not asked more often than this.
    private static readonly TimeSpan FaultInterval = TimeSpan.FromSeconds(10);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.WhenAll(
        RepeatAsync(
            async token => await due.LookAsync(token) >= options.Value.LookMax, options.Value.LookInterval,
            stoppingToken),
        RepeatAsync(sweep.SweepAsync, options.Value.SweepInterval, stoppingToken));

    // Where there was as much as fits into one go, there is more, and the next comes at once.
    private async Task RepeatAsync(
        Func<CancellationToken, Task<bool>> hasMore, TimeSpan interval, CancellationToken stopping)
    {
        var wait = interval;
        while (await WaitsAsync(jitter.Around(wait), stopping))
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

    private async Task<bool> WaitsAsync(TimeSpan wait, CancellationToken stopping)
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

    [LoggerMessage(6031, LogLevel.Warning, "Tries to come and the log wait for store or queue: {Reason}")]
    private partial void LogFault(string reason);
}
