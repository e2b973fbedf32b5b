using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Dispatch;
using Millrace.Simulation.Bugs;
using Millrace.Simulation.VirtualTime;
using Millrace.Worker.Edges;

namespace Millrace.Simulation.Ports;

/// <summary>
/// A session between a worker and an edge. Messages that the worker sent before a crash arrive before the edge detects
/// the loss. Messages sent during a partition do not.
/// </summary>
internal sealed class SimSession
{
    private static readonly TimeSpan Ping = TimeSpan.FromSeconds(1);
    private const int SilentPings = 3;
    private const int PingsPerPace = 2;
    private static readonly TimeSpan RetransmitDelay = TimeSpan.FromMilliseconds(200);

    private readonly SimProcess _worker;
    private readonly SimNetwork _network;
    private readonly PlantedBug _bug;
    private readonly Membership _member;
    private readonly WorkerIdentity _identity;
    private TimeSpan _lastArrival;
    private int _silent;
    private int _pings;

    /// <summary>Opens a session. Runs in the edge process.</summary>
    public SimSession(
        SimProcess worker, SimNetwork network, EdgeListener listener, WorkerIdentity identity, PlantedBug bug)
    {
        (_worker, _network, Listener, _identity, _bug) = (worker, network, listener, identity, bug);
        _member = listener.Fleet.Join(identity, () => IsOpen = false);
        worker.Died += () => DeliverInOrder(() => Lose("the worker crashed"));
        listener.Process.Died += () => worker.After(network.Faults.Delay(), () => IsOpen = false);
        listener.Process.After(Ping, CheckPing);
    }

    public EdgeListener Listener { get; }

    public bool IsOpen { get; private set; } = true;

    /// <inheritdoc cref="SimLink.Paces"/>
    public EdgePaces? Paces { get; init; }

    /// <summary>Closes the session from the worker side.</summary>
    public void End() => IsOpen = false;

    /// <summary>Notifies the edge that a kernel has started the ticket's image.</summary>
    public void SendStarted(Guid ticket) => Send(() => Listener.Open.Started(ticket, _identity.Instance));

    /// <summary>Notifies the edge that the worker no longer holds the ticket.</summary>
    public void SendLeft(Guid ticket) => Send(() => Listener.Open.Left(ticket, _identity.Instance));

    // Like TCP, retransmits for as long as the session is open.
    private void Send(Action hears)
    {
        if (!IsOpen) return;
        if (_network.Faults.IsPartitioned(_worker, Listener.Process)) _worker.After(RetransmitDelay, () => Send(hears));
        else DeliverInOrder(hears);
    }

    // Schedules a message after all earlier messages.
    private void DeliverInOrder(Action happens)
    {
        var at = Listener.Process.Line.Now + _network.Faults.Delay();
        _lastArrival = at > _lastArrival ? at : _lastArrival + TimeSpan.FromTicks(1);
        Listener.Process.After(_lastArrival - Listener.Process.Line.Now, happens);
    }

    // Pings stop after recovery, because no more partitions occur and crashes are detected directly.
    private void CheckPing()
    {
        var isSilent = _network.Faults.IsPartitioned(_worker, Listener.Process) || !_worker.IsAlive || _worker.IsPaused;
        _silent = isSilent ? _silent + 1 : 0;
        if (++_pings % PingsPerPace == 0) ReportPace();
        if (_silent >= SilentPings) Lose("pings timed out");
        else if (IsOpen && (_silent > 0 || !_network.Faults.IsSettled)) Listener.Process.After(Ping, CheckPing);
    }

    private void ReportPace()
    {
        if (Listener.Fleet.GetReportedRatio(_identity.Instance) is { } ratio)
            _network.Send(Listener.Process, _worker, () => Paces?.Update(Listener.Process.Name, ratio));
    }

    private void Lose(string why)
    {
        IsOpen = false;
        if (!Listener.Fleet.Leave(_member)) return;
        Listener.Process.Log($"lost {_worker.Name}: {why}");
        if (_bug != PlantedBug.LossUnnoticed)
            Listener.Process.Watch(Listener.Open.WorkerLeftAsync(_identity, isOrderly: false));
    }
}
