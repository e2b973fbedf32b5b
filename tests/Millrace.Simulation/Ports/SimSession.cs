using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Dispatch;
using Millrace.Simulation.Bugs;
using Millrace.Simulation.Clockwork;

namespace Millrace.Simulation.Ports;

/// <summary>
/// A session between a worker and an edge. Messages that the worker sent before a crash arrive before the edge detects
/// the loss. Messages sent during a partition do not.
/// </summary>
internal sealed class SimSession
{
    private static readonly TimeSpan Ping = TimeSpan.FromSeconds(1);
    private const int SilentPings = 3;
    private static readonly TimeSpan Resent = TimeSpan.FromMilliseconds(200);

    private readonly SimProcess _worker;
    private readonly Wire _network;
    private readonly PlantedBug _bug;
    private readonly Membership _member;
    private readonly WorkerIdentity _identity;
    private TimeSpan _heardAt;
    private int _silent;

    /// <summary>Opens a session. Runs in the edge process.</summary>
    public SimSession(SimProcess worker, Wire network, EdgeListener listener, WorkerIdentity identity, PlantedBug bug)
    {
        (_worker, _network, Listener, _identity, _bug) = (worker, network, listener, identity, bug);
        _member = listener.Fleet.Join(identity, () => IsOpen = false);
        worker.Died += () => Later(() => Lose("the worker crashed"));
        listener.Process.Died += () => worker.After(network.Weather.Delay(), () => IsOpen = false);
        listener.Process.After(Ping, Look);
    }

    public EdgeListener Listener { get; }

    public bool IsOpen { get; private set; } = true;

    /// <summary>Closes the session from the worker side.</summary>
    public void End() => IsOpen = false;

    /// <summary>Notifies the edge that a kernel has started the ticket's image.</summary>
    public void SayStarted(Guid ticket) => Say(() => Listener.Open.Started(ticket, _identity.Instance));

    /// <summary>Notifies the edge that the worker no longer holds the ticket.</summary>
    public void SayLeft(Guid ticket) => Say(() => Listener.Open.Left(ticket, _identity.Instance));

    // Like TCP, retransmits for as long as the session is open.
    private void Say(Action hears)
    {
        if (!IsOpen) return;
        if (_network.Weather.IsCut(_worker, Listener.Process)) _worker.After(Resent, () => Say(hears));
        else Later(hears);
    }

    // Schedules a message after all earlier messages.
    private void Later(Action happens)
    {
        var at = Listener.Process.Line.Now + _network.Weather.Delay();
        _heardAt = at > _heardAt ? at : _heardAt + TimeSpan.FromTicks(1);
        Listener.Process.After(_heardAt - Listener.Process.Line.Now, happens);
    }

    // Pings stop after recovery, because no more partitions occur and crashes are detected directly.
    private void Look()
    {
        _silent = _network.Weather.IsCut(_worker, Listener.Process) || !_worker.IsAlive ? _silent + 1 : 0;
        if (_silent >= SilentPings) Lose("pings timed out");
        else if (IsOpen && (_silent > 0 || !_network.Weather.IsSettled)) Listener.Process.After(Ping, Look);
    }

    private void Lose(string why)
    {
        IsOpen = false;
        if (!Listener.Fleet.Leave(_member)) return;
        Listener.Process.Say($"lost {_worker.Name}: {why}");
        if (_bug != PlantedBug.LossUnnoticed)
            Listener.Process.Watch(Listener.Open.WorkerLeftAsync(_identity, isOrderly: false));
    }
}
