using Millrace.Core.Tickets;
using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Dispatch;
using Millrace.Imaging.Conversions;
using Millrace.Simulation.Bugs;
using Millrace.Simulation.VirtualTime;
using Millrace.Worker.Edges;

namespace Millrace.Simulation.Ports;

/// <summary>The parts of an edge that workers connect to.</summary>
internal sealed record EdgeListener(SimProcess Process, Dispatcher Open, Fleet Fleet);

/// <summary>
/// A worker's link to the edges: one session per edge, plus calls that fetch images and deliver results. Only the
/// network is simulated; the dispatcher and the fleet are product code.
/// </summary>
internal sealed class SimLink(
    SimProcess process, SimNetwork network, Func<string, EdgeListener?> find, WorkerIdentity identity,
    EdgeClocks clocks,
    PlantedBug bug, Action<Ticket, SimProcess> started) : IEdgeLink
{
    private const int SessionTriesMax = 2;
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, SimSession> _sessions = [];

    /// <summary>The time that a source image needs to reach this worker, in addition to the network delay.</summary>
    public TimeSpan TransferTime { get; set; }

    /// <summary>Whether edges cannot parse this worker's results.</summary>
    public bool CorruptsResults { get; set; }

    /// <summary>Receives the speeds that edges report, or null if the reports are dropped.</summary>
    public EdgePaces? Paces { get; init; }

    /// <summary>Whether an edge defers this worker after an invalid result, or only retries the conversion.</summary>
    public bool Defers { get; init; } = true;

    public async Task<ClaimResult> FetchAsync(Ticket ticket, CancellationToken cancellationToken)
    {
        if (Listener(ticket) is not { } listener) return new ClaimResult(ClaimStatus.Gone);
        try
        {
            var claim = await InSessionAsync(ticket, listener, token => network.CallAsync(
                process, listener.Process, "fetch", () => Task.FromResult(Fetch(listener, ticket)), CallTimeout, token),
                cancellationToken);
            if (claim.Status == ClaimStatus.Granted) await Task.Delay(TransferTime, process.Time, cancellationToken);
            return claim;
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            // The edge may have granted the claim, so release it.
            await ReleaseClaimAsync(ticket);
            throw;
        }
    }

    public ValueTask NotifyStartedAsync(Ticket ticket)
    {
        started(ticket, process);
        if (_sessions.TryGetValue(ticket.Source, out var session)) session.SendStarted(ticket.Id);
        return default;
    }

    public async Task<bool> DeliverAsync(
        Ticket ticket, ConversionOutcome outcome, CancellationToken cancellationToken)
    {
        if (Listener(ticket) is not { } listener) return false;
        return await InSessionAsync(ticket, listener, async token => await network.CallAsync(
            process, listener.Process, "deliver", () => Task.FromResult(Deliver(listener, ticket, outcome)),
            CallTimeout,
            token),
            cancellationToken) == Taken.Yes;
    }

    public async ValueTask ReleaseClaimAsync(Ticket ticket)
    {
        if (Listener(ticket) is not { } listener) return;
        try
        {
            await network.CallAsync(process, listener.Process, "release claim", () =>
            {
                listener.Open.GaveUp(ticket.Id, identity.Instance);
                return Task.FromResult(true);
            }, ReleaseTimeout, CancellationToken.None);
        }
        catch (IOException)
        {
            if (_sessions.TryGetValue(ticket.Source, out var session)) session.SendLeft(ticket.Id);
        }
    }

    private EdgeListener? Listener(Ticket ticket) => find(ticket.Source);

    private async Task<T> InSessionAsync<T>(
        Ticket ticket, EdgeListener listener, Func<CancellationToken, Task<T>> call,
        CancellationToken cancellationToken)
    {
        for (var tries = 0; tries < SessionTriesMax; tries++)
        {
            var session = await SessionAsync(ticket.Source, listener, cancellationToken);
            try
            {
                return await call(cancellationToken);
            }
            catch (NoSessionException)
            {
                session.End();
                _sessions.Remove(ticket.Source);
            }
        }
        throw new IOException("The edge did not recognize the worker's session, even after reconnecting.");
    }

    private async Task<SimSession> SessionAsync(
        string source, EdgeListener listener, CancellationToken cancellationToken)
    {
        if (_sessions.TryGetValue(source, out var known) && known.IsOpen && known.Listener == listener) return known;
        var opened = await network.CallAsync(process, listener.Process, "open a session", () =>
        {
            var session = new SimSession(process, network, listener, identity, bug) { Paces = Paces };
            return Task.FromResult((session, listener.Process.Time.GetUtcNow()));
        }, CallTimeout, cancellationToken);
        clocks.Update(source, opened.Item2);
        if (!opened.session.IsOpen) throw new IOException("The session closed while it was being opened.");
        return _sessions[source] = opened.session;
    }

    private ClaimResult Fetch(EdgeListener listener, Ticket ticket)
    {
        if (listener.Fleet.Find(identity.Instance) is null) throw new NoSessionException();
        using var handout = listener.Open.Fetch(ticket.Id, identity.Instance, ticket.Hedge);
        return handout.Status == ClaimStatus.Granted
            ? new ClaimResult(ClaimStatus.Granted, handout.Source, handout.Watermark, handout.Remaining)
            : new ClaimResult(handout.Status);
    }

    private Taken Deliver(EdgeListener listener, Ticket ticket, ConversionOutcome outcome)
    {
        if (listener.Fleet.Find(identity.Instance) is null) throw new NoSessionException();
        if (!listener.Open.Contains(ticket.Id)) return Taken.No;
        if (!CorruptsResults)
            return listener.Open.Deliver(ticket.Id, identity.Instance, outcome) ? Taken.Yes : Taken.No;
        if (Defers) listener.Open.InvalidResult(ticket.Id, identity.Instance);
        else listener.Open.Left(ticket.Id, identity.Instance);
        throw new IOException("The edge rejected the result as invalid.");
    }

    private enum Taken
    {
        No,
        Yes,
    }

    private sealed class NoSessionException() : IOException("The edge has no session for this worker.");
}
