using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Millrace.Storage.Files;

/// <summary>Removes orphaned content files at startup and then periodically.</summary>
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
            var (deleted, setAside) = await store.SweepAsync(cancellationToken);
            if (deleted > 0) LogSwept(deleted);
            if (setAside > 0 && store.DescribeSetAside() is { } warning) LogSetAside(warning);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            LogFailed(exception.Message);
        }
    }

    [LoggerMessage(5000, LogLevel.Information, "Deleted {Count} orphaned files from the object store.")]
    private partial void LogSwept(int count);

    [LoggerMessage(5001, LogLevel.Warning, "Could not delete orphaned files; the next cleanup will retry. {Reason}")]
    private partial void LogFailed(string reason);

    [LoggerMessage(5002, LogLevel.Warning, "{Warning}")]
    private partial void LogSetAside(string warning);
}
