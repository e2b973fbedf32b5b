using Millrace.Core.Tickets;

namespace Millrace.DeliberateBugs;

/// <summary>A deliberately broken queue that reports a ticket as stored before it is confirmed.</summary>
internal sealed class EarlyAckQueue(ITicketQueue queue) : ITicketQueue
{
    private static readonly TimeSpan EnqueueTimeout = TimeSpan.FromMilliseconds(100);

    public IReadOnlyList<CellHealth> Health => queue.Health;

    public Task<EnqueueOutcome> EnqueueAsync(Ticket ticket, CancellationToken cancellationToken)
    {
        _ = TryAsync(ticket);
        return Task.FromResult(EnqueueOutcome.Stored);
    }

    public IAsyncEnumerable<ILease> LeaseAsync(
        IReadOnlyList<Lane> lanes, LeaseCredit credit, CancellationToken cancellationToken) =>
        queue.LeaseAsync(lanes, credit, cancellationToken);

    private async Task TryAsync(Ticket ticket)
    {
        using var haste = new CancellationTokenSource(EnqueueTimeout, TimeProvider.System);
        try
        {
            await queue.EnqueueAsync(ticket, haste.Token);
        }
        catch (Exception exception) when (exception is OperationCanceledException or TimeoutException or IOException)
        {
            // This is the injected bug: the caller never learns that the ticket was lost.
        }
    }
}
