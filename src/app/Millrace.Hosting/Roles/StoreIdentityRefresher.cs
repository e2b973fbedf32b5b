using Millrace.Core.Objects;

namespace Millrace.Hosting.Roles;

/// <summary>
/// Reads the ID of the object store as soon as the store is reachable, and rechecks it periodically. The ID is used to
/// verify that all processes of a region use the same store.
/// </summary>
internal sealed class StoreIdentityRefresher(IObjectStore store, StoreIdentity identity, TimeProvider time)
    : BackgroundService
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromMinutes(1);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (true)
            {
                await Task.Delay(
                    await TryRefreshAsync(stoppingToken) ? RefreshInterval : RetryDelay, time, stoppingToken);
            }
        }
        catch (OperationCanceledException)
        {
            // The host is shutting down.
        }
    }

    // Errors are ignored here because the store's health check reports them.
    private async Task<bool> TryRefreshAsync(CancellationToken cancellationToken)
    {
        try
        {
            await identity.ReadAsync(store, Guid.CreateVersion7(time.GetUtcNow()), cancellationToken);
            return identity.Text != StoreIdentity.Unread;
        }
        catch (ObjectStoreException)
        {
            return false;
        }
    }
}
