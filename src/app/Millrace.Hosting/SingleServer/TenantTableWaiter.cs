using Millrace.Identity.Following;

namespace Millrace.Hosting.SingleServer;

/// <summary>
/// Delays the ready message until the tenant table has loaded, so that the example request in that message does not
/// fail with a retry error.
/// </summary>
internal sealed class TenantTableWaiter(IdentityCache known, TimeProvider time) : IHostedService
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(5);

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        // After the timeout, startup continues, and the readiness check reports why the tenant table has not loaded.
        while (known.Table is null && time.GetElapsedTime(start) < TimeLimit)
            await Task.Delay(Interval, time, cancellationToken);
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
