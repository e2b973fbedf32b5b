namespace Millrace.ClusterChecks.Checks.Fleet;

/// <summary>A fixed number of clients, each of which sends its next request when the previous one has ended.</summary>
internal sealed class FleetLoad : IAsyncDisposable
{
    /// <summary>Each sleep differs from the mean by up to this fraction, so that clients do not run in step.</summary>
    private const double Jitter = 0.2;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _abort = new();
    private readonly Task _clients;
    private volatile bool _isDraining;

    /// <summary>Starts the clients one after another, spread over <paramref name="ramp"/>.</summary>
    /// <param name="sleep">The mean time for which a request occupies a kernel.</param>
    public FleetLoad(FleetClient client, int clients, TimeSpan sleep, TimeSpan ramp) => _clients = Task.WhenAll(
        Enumerable.Range(0, clients).Select(
            number => RunClientAsync(client, new Random(number), sleep, ramp * number / clients)));

    /// <summary>Stops sending requests, and waits for those in flight.</summary>
    public Task DrainAsync(CancellationToken cancellationToken)
    {
        _isDraining = true;
        return _clients.WaitAsync(cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await _abort.CancelAsync();
        await _clients.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _abort.Dispose();
    }

    private async Task RunClientAsync(FleetClient client, Random random, TimeSpan sleep, TimeSpan delay)
    {
        await Task.Delay(delay, TimeProvider.System, _abort.Token);
        while (!_isDraining)
        {
            var factor = 1 + (Jitter * ((2 * random.NextDouble()) - 1));
            var request = await client.SendAsync(sleep * factor, _abort.Token);
            // As behind a load balancer, a request whose edge was lost is sent to another edge immediately.
            var isEdgeLost = !client.Edges.Contains(request.Edge);
            if (request.Error is not null && !isEdgeLost)
                await Task.Delay(RetryDelay, TimeProvider.System, _abort.Token);
        }
    }
}
