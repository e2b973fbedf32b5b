using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Poison;
using Millrace.Queue.Rabbit.Links;
using Millrace.Queue.Rabbit.Poison;

namespace Millrace.Queue.Rabbit;

/// <summary>
/// The fleet's memory of deaths as a RabbitMQ stream: durable log and broadcast at once. Every member reads all of it
/// and comes to the same verdicts; what one adds it has itself read back before it says so. While the stream is
/// away, a member counts its own events and stores them later.
/// </summary>
public sealed class RabbitPoisonLedger : IPoisonLedger, IAsyncDisposable
{
    private readonly PoisonReplica _replica;
    private readonly PoisonLogFollower _tail;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _following;

    /// <summary>Begins to read the log; connects through the broker, which is started apart.</summary>
    /// <param name="options">Nodes and queues.</param>
    /// <param name="broker">Outlives this ledger.</param>
    /// <param name="rules">What deaths lead to; equal on all members.</param>
    /// <param name="time">Of every wait, and of what still counts.</param>
    /// <param name="logger">Told when the log cannot be read.</param>
    public RabbitPoisonLedger(
        IOptions<RabbitQueueOptions> options, RabbitBroker broker, PoisonRules rules, TimeProvider time,
        ILogger<RabbitPoisonLedger> logger)
    {
        _time = time;
        _replica = new PoisonReplica(rules);
        _tail = new PoisonLogFollower(broker, _replica, options.Value, time, logger);
        broker.Metrics.ObservePoisonLog(() => Behind is not null);
        _following = _tail.RunAsync(_stop.Token);
    }

    public string? Behind => _tail.Behind;

    public async Task<PoisonVerdict> AddAsync(PoisonEvent happened, CancellationToken cancellationToken)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stop.Token);
        ended.Token.ThrowIfCancellationRequested();
        var state = await _replica.AddAsync(happened).WaitAsync(ended.Token);
        // A member that has just come reads the log to its end first.
        await _tail.SettledAsync().WaitAsync(ended.Token);
        return state.JudgeSubject(happened, _time.GetUtcNow());
    }

    public PoisonVerdict Judge(Fingerprint image, Fingerprint request, string tenant, WorkKind? work) =>
        _replica.Known.Judge(image, request, tenant, work, _time.GetUtcNow());

    public IReadOnlyList<Strike> Losses(Fingerprint image, Fingerprint request) =>
        _replica.Known.Losses(image, request, _time.GetUtcNow());

    public IReadOnlyList<PoisonEntry> List() => _replica.Known.List(_time.GetUtcNow());

    /// <summary>Reads no more. What waits for its strike to be read is given up.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_stop.IsCancellationRequested) return;
        await _stop.CancelAsync();
        await _following;
    }
}
