using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Millrace.Core.Objects;

namespace Millrace.Storage.S3;

/// <summary>Warns after startup about lifecycle rules that would delete data, if the process may read them.</summary>
public sealed partial class S3LifecycleCheck(S3ObjectStore store, TimeProvider time, ILogger<S3LifecycleCheck> logger)
    : BackgroundService
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(1);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (!await TryCheckAsync(stoppingToken)) await Task.Delay(RetryInterval, time, stoppingToken);
        }
        catch (OperationCanceledException)
        {
            // The host is stopping.
        }
    }

    // Returns false if the store is down.
    private async Task<bool> TryCheckAsync(CancellationToken cancellationToken)
    {
        try
        {
            foreach (var rule in await store.FindDestructiveRulesAsync(cancellationToken)) LogDestructive(rule);
            return true;
        }
        catch (ObjectStoreException exception)
        {
            LogUnread(exception.Message);
            return exception.Fault != ObjectStoreFault.Unavailable;
        }
    }

    [LoggerMessage(5102, LogLevel.Warning, "{Rule}")]
    private partial void LogDestructive(string rule);

    // A bucket policy need not permit reading the rules.
    [LoggerMessage(5103, LogLevel.Debug, "The lifecycle rules were not checked. {Reason}")]
    private partial void LogUnread(string reason);
}
