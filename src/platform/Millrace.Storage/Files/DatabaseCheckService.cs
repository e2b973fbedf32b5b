using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Millrace.Core.Objects;

namespace Millrace.Storage.Files;

/// <summary>Verifies the database after startup, so that a restart does not make a damaged store look ready.</summary>
internal sealed partial class DatabaseCheckService(FileObjectStore store, ILogger<DatabaseCheckService> logger)
    : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            await store.VerifyDatabaseAsync(stoppingToken);
            if (store.DatabaseDamage is { } damage) LogDamaged(damage);
        }
        catch (ObjectStoreException exception)
        {
            if (!stoppingToken.IsCancellationRequested) LogUnverified(exception.Message);
        }
    }

    [LoggerMessage(5003, LogLevel.Error, "{Damage}")]
    private partial void LogDamaged(string damage);

    [LoggerMessage(5004, LogLevel.Warning, "The database of the object store was not verified. {Reason}")]
    private partial void LogUnverified(string reason);
}
