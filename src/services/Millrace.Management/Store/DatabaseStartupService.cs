using Microsoft.Extensions.Hosting;

namespace Millrace.Management.Store;

/// <summary>Opens the database at startup. Register this before any hosted service that uses the database.</summary>
internal sealed class DatabaseStartupService(DatabaseMigrator opening) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken) => opening.RunAsync(cancellationToken);

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
