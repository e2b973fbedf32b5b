using System.Collections.Concurrent;
using Millrace.Core.Tickets;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Dispatch;

/// <summary>
/// The link for a worker that runs in the edge's process. It uses the same claims as the HTTP protocol but copies no
/// image data. The worker has the same lifetime as the process.
/// </summary>
internal sealed class InProcessLink : IEdgeLink, IDisposable
{
    private readonly Dispatcher _dispatcher;
    private readonly Lazy<Membership> _member;
    private readonly ConcurrentDictionary<Guid, FetchReply> _reading = new();

    /// <summary>Creates the link. The worker joins the fleet on its first fetch.</summary>
    /// <param name="worker">
    /// Returns the worker's identity, which is available after the kernels have reported their build.
    /// </param>
    public InProcessLink(Dispatcher open, Func<WorkerIdentity> worker)
    {
        _dispatcher = open;
        _member = new Lazy<Membership>(() => open.Fleet.Join(worker(), static () => { }));
    }

    private Guid Instance => _member.Value.Worker.Instance;

    public Task<ClaimResult> FetchAsync(Ticket ticket, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var reply = _dispatcher.Fetch(ticket.Id, Instance, ticket.Hedge);
        if (reply.Status != ClaimStatus.Granted) return Task.FromResult(new ClaimResult(reply.Status));
        _reading[ticket.Id] = reply;
        return Task.FromResult(new ClaimResult(
            ClaimStatus.Granted, reply.Source, reply.Watermark, reply.Remaining, reply.Dispose));
    }

    public ValueTask NotifyStartedAsync(Ticket ticket)
    {
        _dispatcher.Started(ticket.Id, Instance);
        return ValueTask.CompletedTask;
    }

    public Task<bool> DeliverAsync(Ticket ticket, ConversionOutcome outcome, CancellationToken cancellationToken)
    {
        // The kernel has finished reading the source image, so the edge can reuse the buffer.
        EndReading(ticket.Id);
        var shared = outcome with { Image = outcome.Image?.Share() };
        var isTaken = _dispatcher.Deliver(ticket.Id, Instance, shared);
        if (!isTaken) shared.Image?.Dispose();
        return Task.FromResult(isTaken);
    }

    public ValueTask ReleaseClaimAsync(Ticket ticket)
    {
        _reading.TryRemove(ticket.Id, out _);
        _dispatcher.GaveUp(ticket.Id, Instance);
        return ValueTask.CompletedTask;
    }

    public void Dispose()
    {
        if (_member.IsValueCreated) _dispatcher.Fleet.Leave(_member.Value);
    }

    private void EndReading(Guid id)
    {
        if (_reading.TryRemove(id, out var reply)) reply.Dispose();
    }
}
