using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Poison;
using Millrace.Queue.Rabbit.Links;
using Millrace.Queue.Rabbit.Poison;

namespace Millrace.Queue.Rabbit;

/// <summary>
/// The poison ledger on a RabbitMQ stream, which serves as both a durable log and a broadcast. Every edge and worker
/// reads the whole stream and therefore blocks the same images. An added event is considered stored only after it has
/// been read back from the stream. While the stream is unavailable, each process applies its own events locally and
/// publishes them later. A damaged stream is replaced, and restored from the processes' memory.
/// </summary>
public sealed class RabbitPoisonLedger : IPoisonLedger, IAsyncDisposable
{
    private readonly PoisonReplica _replica;
    private readonly PoisonLogFollower _tail;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _following;

    /// <summary>Creates the ledger and starts following the stream.</summary>
    /// <param name="broker">The broker client. It is started separately and must outlive this ledger.</param>
    /// <param name="rules">The poison rules, which must be the same on all edges and workers.</param>
    public RabbitPoisonLedger(
        IOptions<RabbitQueueOptions> options, RabbitBroker broker, PoisonRules rules, TimeProvider time,
        ILogger<RabbitPoisonLedger> logger)
    {
        _time = time;
        _replica = new PoisonReplica(rules);
        _tail = new PoisonLogFollower(broker, _replica, options.Value, time, logger);
        broker.Metrics.ObservePoisonLog(() => LagReason is not null);
        _following = _tail.RunAsync(_stop.Token);
    }

    public event Action? Changed
    {
        add => _replica.Changed += value;
        remove => _replica.Changed -= value;
    }

    public string? LagReason => _tail.LagReason;

    public async Task<PoisonVerdict> AddAsync(PoisonEvent poisonEvent, CancellationToken cancellationToken)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stop.Token);
        ended.Token.ThrowIfCancellationRequested();
        var state = await _replica.AddAsync(poisonEvent).WaitAsync(ended.Token);
        // A process that has just started must read the whole stream before it can decide whether an image is allowed.
        await _tail.WaitForInitialSyncAsync().WaitAsync(ended.Token);
        return state.GetVerdictForEvent(poisonEvent, _time.GetUtcNow());
    }

    public PoisonVerdict GetVerdict(Fingerprint image, Fingerprint request, string tenant, WorkKind? work) =>
        _replica.Known.GetVerdict(image, request, tenant, work, _time.GetUtcNow());

    public StrikeHistory GetHistory(Fingerprint fingerprint) =>
        _replica.Known.GetHistory(fingerprint, _time.GetUtcNow());

    public IReadOnlyList<PoisonEntry> List() => _replica.Known.List(_time.GetUtcNow());

    /// <summary>Stops following the stream and cancels calls that are waiting for their event to be stored.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_stop.IsCancellationRequested) return;
        await _stop.CancelAsync();
        await _following;
    }
}
