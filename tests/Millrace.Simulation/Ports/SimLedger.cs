using Millrace.Core.Poison;
using Millrace.Simulation.Bugs;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Ports;

/// <summary>The shared poison log. Appended events are durable, and every member reads them in order.</summary>
internal sealed class SimPoisonLog(SimProcess broker, Action<PoisonEvent> appended)
{
    private readonly List<byte[]> _events = [];
    private readonly List<SimLedger> _members = [];

    public IReadOnlyList<byte[]> Events => _events;

    public SimProcess Process => broker;

    /// <summary>Whether the log is unavailable.</summary>
    public bool IsDown { get; set; }

    public void Join(SimLedger member) => _members.Add(member);

    public void Leave(SimLedger member) => _members.Remove(member);

    /// <summary>Appends an event.</summary>
    /// <exception cref="IOException">The log is unavailable.</exception>
    public async Task<bool> AppendAsync(byte[] text)
    {
        if (IsDown) throw new IOException("The poison ledger is unavailable.");
        _events.Add(text);
        appended(PoisonEventSerializer.Read(text).Value!);
        foreach (var member in _members) member.Notify();
        await Task.Delay(broker.Line.Between(0.5, 5), broker.Time);
        return true;
    }
}

/// <summary>
/// The poison ledger of one process. It applies the serialized log events to the product's own state type.
/// </summary>
internal sealed class SimLedger : IPoisonLedger
{
    private static readonly TimeSpan ConfirmTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly SimPoisonLog _log;
    private readonly SimNetwork _network;
    private readonly SimProcess _process;
    private readonly PlantedBug _bug;
    private readonly PoisonState _empty;
    private PoisonState _state;
    private int _read;
    private bool _reading;

    public SimLedger(SimPoisonLog log, SimNetwork network, SimProcess process, PlantedBug bug)
    {
        (_log, _network, _process, _bug) = (log, network, process, bug);
        var strikes = bug == PlantedBug.FourStrikes ? 4 : new PoisonRules().StrikesToQuarantine;
        var acquittals = bug == PlantedBug.AcquitsForEver ? int.MaxValue : new PoisonRules().AcquittalsMax;
        _state = _empty = new(new PoisonRules { StrikesToQuarantine = strikes, AcquittalsMax = acquittals });
        log.Join(this);
        process.Died += () => log.Leave(this);
        Notify();
    }

    public event Action? Changed;

    public string? LagReason => _read < _log.Events.Count ? "The log has unread events." : null;

    public int CountStrikes(Fingerprint fingerprint) => GetHistory(fingerprint).Active.Count;

    public async Task<PoisonVerdict> AddAsync(PoisonEvent poisonEvent, CancellationToken cancellationToken)
    {
        _process.Log($"reports {poisonEvent.Subject.ContentHash[..6]}: {Describe(poisonEvent)}");
        var isLost = poisonEvent is PoisonEvent.Struck ? PlantedBug.StrikeLost : PlantedBug.AcquittalLost;
        if (_bug == isLost) return PoisonVerdict.Suspect;
        if (_bug == PlantedBug.LossIsEvidence && poisonEvent is PoisonEvent.Struck { Strike: var strike })
            poisonEvent = new PoisonEvent.Struck(strike with { Cause = CrashCause.Signal, Request = null });
        while (!await TryAppendAsync(poisonEvent, cancellationToken))
            await Task.Delay(RetryDelay, _process.Time, cancellationToken);

        // As with the real stream, an event counts as stored once the log has been read up to that event.
        var prefix = _log.Events.Select(text => PoisonEventSerializer.Read(text).Value!)
            .TakeWhile(each => each.EventId != poisonEvent.EventId).Append(poisonEvent).ToList();
        _state = prefix.Aggregate(_state, (state, each) => state.Apply(each));
        Changed?.Invoke();
        return prefix.Where(each => each.Subject == poisonEvent.Subject)
            .Aggregate(_empty, (state, each) => state.Apply(each))
            .GetVerdictForEvent(poisonEvent, _process.Time.GetUtcNow());
    }

    public PoisonVerdict GetVerdict(Fingerprint image, Fingerprint request, string tenant, WorkKind? work) =>
        _state.GetVerdict(image, request, tenant, work, _process.Time.GetUtcNow());

    public StrikeHistory GetHistory(Fingerprint fingerprint) =>
        _state.GetHistory(fingerprint, _process.Time.GetUtcNow());

    public IReadOnlyList<PoisonEntry> List() => _state.List(_process.Time.GetUtcNow());

    /// <summary>Notifies this member that the log has new events.</summary>
    public void Notify()
    {
        if (_reading || !_process.IsAlive) return;
        _reading = true;
        _process.After(_network.Faults.Delay(), Read);
    }

    private async Task<bool> TryAppendAsync(PoisonEvent poisonEvent, CancellationToken cancellationToken)
    {
        try
        {
            return await _network.CallAsync(
                _process, _log.Process, "append poison event",
                () => _log.AppendAsync(PoisonEventSerializer.Write(poisonEvent)), ConfirmTimeout,
                cancellationToken);
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static string Describe(PoisonEvent poisonEvent) =>
        poisonEvent is PoisonEvent.Struck { Strike: var strike } ? $"strike ({strike.Cause})" : "acquittal";

    private void Read()
    {
        _reading = false;
        if (_log.IsDown || _network.Faults.IsPartitioned(_process, _log.Process))
        {
            _reading = true;
            _process.After(RetryDelay, Read);
            return;
        }
        while (_read < _log.Events.Count)
        {
            var reading = PoisonEventSerializer.Read(_log.Events[_read++]);
            _state = _state.Apply(reading.Value!);
            Changed?.Invoke();
        }
    }
}
