using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Objects;

namespace Millrace.Storage.Files;

/// <summary>Deletes orphaned content files at startup and then periodically.</summary>
internal sealed partial class OrphanSweepService(
    FileObjectStore store, IOptions<FileObjectStoreOptions> options, TimeProvider time,
    ILogger<OrphanSweepService> logger) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(options.Value.SweepInterval, time);
        try
        {
            do await SweepAsync(stoppingToken);
            while (await timer.WaitForNextTickAsync(stoppingToken));
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The host is shutting down.
        }
    }

    private async Task SweepAsync(CancellationToken cancellationToken)
    {
        try
        {
            var count = await store.SweepAsync(cancellationToken);
            if (count > 0) LogSwept(count);
        }
        catch (ObjectStoreException exception)
        {
            LogFailed(exception.Message);
        }
    }

    [LoggerMessage(5000, LogLevel.Information, "Deleted {Count} orphaned files from the object store.")]
    private partial void LogSwept(int count);

    [LoggerMessage(5001, LogLevel.Warning, "Could not delete orphaned files; the next cleanup will retry. {Reason}")]
    private partial void LogFailed(string reason);
}
