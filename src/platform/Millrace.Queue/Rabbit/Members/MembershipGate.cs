using Millrace.Core.Objects;
using Millrace.Core.Tickets;

namespace Millrace.Queue.Rabbit.Members;

/// <summary>
/// Keeps a process that has another object store away from the durable lanes. It would discard the region's tickets,
/// because it cannot find their jobs, and the region would discard its tickets. Conversions do not need the store.
/// </summary>
/// <param name="membership">The membership to enforce, or null to allow everything.</param>
internal sealed class MembershipGate(RegionMembership? membership, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Waits until the process may enqueue in a lane.</summary>
    /// <exception cref="ObjectStoreException">The process has another store. Nothing may be enqueued.</exception>
    public async Task WaitToEnqueueAsync(Lane lane, CancellationToken cancellationToken)
    {
        while (!IsOpen(lane))
        {
            if (membership?.StoreMismatch is { } mismatch)
                throw new ObjectStoreException(ObjectStoreFault.Unavailable, mismatch);
            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    /// <summary>Runs a lane's consumer until cancelled, but only while the process may consume the lane.</summary>
    public async Task ConsumeAsync(Lane lane, Func<CancellationToken, Task> consume, CancellationToken stopping)
    {
        while (await TryWaitAsync(() => IsOpen(lane), stopping))
        {
            using var closed = CancellationTokenSource.CreateLinkedTokenSource(stopping);
            var consuming = consume(closed.Token);
            await TryWaitAsync(() => !IsOpen(lane) || consuming.IsCompleted, stopping);
            await closed.CancelAsync();
            await consuming;
        }
    }

    private bool IsOpen(Lane lane) => !lane.IsDurable() || membership is not { TakesJobs: false };

    /// <returns>False if the wait was cancelled.</returns>
    private async Task<bool> TryWaitAsync(Func<bool> condition, CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested && !condition())
        {
            await Task.Delay(PollInterval, time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        return !cancellationToken.IsCancellationRequested;
    }
}
