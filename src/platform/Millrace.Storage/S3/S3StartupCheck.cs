using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Objects;

namespace Millrace.Storage.S3;

/// <summary>
/// Checks the bucket at startup. An unsuitable bucket causes startup to fail. If the store is down, the check is
/// retried in the background, and <see cref="StorageHealth"/> reports the store as not ready until the check succeeds.
/// </summary>
internal sealed partial class S3StartupCheck(
    S3ObjectStore store, StorageHealth health, IOptions<S3ObjectStoreOptions> options, TimeProvider time,
    ILogger<S3StartupCheck> logger) : BackgroundService
{
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        if (!await TryCheckAsync(refuse: true, cancellationToken)) await base.StartAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            do await Task.Delay(options.Value.ProbeInterval, time, stoppingToken);
            while (!await TryCheckAsync(refuse: false, stoppingToken));
            LogFound(options.Value.Bucket);
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The host is shutting down.
        }
    }

    private async Task<bool> TryCheckAsync(bool refuse, CancellationToken cancellationToken)
    {
        try
        {
            await store.CheckAsync(cancellationToken);
            health.NotReadyReason = null;
            return true;
        }
        catch (ObjectStoreException exception) when (
            !refuse || exception.Fault is ObjectStoreFault.Unavailable or ObjectStoreFault.Full)
        {
            if (health.NotReadyReason != exception.Message) LogUnready(exception.Message);
            health.NotReadyReason = exception.Message;
            return false;
        }
    }

    [LoggerMessage(5100, LogLevel.Error, "The object store is not ready; retrying. {Reason}")]
    private partial void LogUnready(string reason);

    [LoggerMessage(5101, LogLevel.Information, "The object store is ready: bucket {Bucket}.")]
    private partial void LogFound(string bucket);
}
