using Millrace.Core.Objects;

namespace Millrace.Hosting.Roles;

/// <summary>
/// Finds out what the object store of this process is called, once the store can be read, and sees that it stays so.
/// </summary>
internal sealed class StoreNaming(IObjectStore store, StoreIdentity identity, TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LookInterval = TimeSpan.FromMinutes(10);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (true) await Task.Delay(await TryAsync(stoppingToken) ? LookInterval : Pause, time, stoppingToken);
        }
        catch (OperationCanceledException)
        {
            // The host stops.
        }
    }

    // Why the store cannot be used is told by its own health.
    private async Task<bool> TryAsync(CancellationToken cancellationToken)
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
