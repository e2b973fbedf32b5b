using Millrace.Core.Poison;

namespace Millrace.Edge.Tests.Dispatch;

/// <summary>An in-memory poison ledger. Two strikes quarantine an image.</summary>
internal sealed class MemoryLedger : IPoisonLedger
{
    private readonly Lock _lock = new();
    private volatile PoisonState _state = new(new PoisonRules());
    private int _deaths;

    public event Action? Changed;

    /// <summary>
    /// While set, new events take effect locally but the write times out, as when RabbitMQ is unavailable.
    /// </summary>
    public string? LagReason { get; set; }

    /// <summary>The exception to throw instead of storing an event, or null to store events.</summary>
    public Exception? Broken { get; set; }

    public string? ReleasedBy { get; private set; }

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    public Task<PoisonVerdict> AddAsync(PoisonEvent poisonEvent, CancellationToken cancellationToken)
    {
        if (Broken is not null) throw Broken;
        if (poisonEvent is PoisonEvent.Released released) ReleasedBy = released.OperatorName;
        lock (_lock) _state = _state.Apply(poisonEvent);
        Changed?.Invoke();
        if (LagReason is not null) throw new TimeoutException(LagReason);
        return Task.FromResult(_state.GetVerdictForEvent(poisonEvent, Now));
    }

    public PoisonVerdict GetVerdict(Fingerprint image, Fingerprint request, string tenant, WorkKind? work) =>
        _state.GetVerdict(image, request, tenant, work, Now);

    public StrikeHistory GetHistory(Fingerprint fingerprint) => _state.GetHistory(fingerprint, Now);

    public IReadOnlyList<PoisonEntry> List() => _state.List(Now);

    /// <summary>Quarantines an image by adding the strikes of two recent kernel crashes.</summary>
    public void Quarantine(Fingerprint fingerprint)
    {
        for (var death = 1; death <= 2; death++)
        {
            var strike = new Strike(
                new Guid(++_deaths, 0, 0, new byte[8]), fingerprint, "open", CrashCause.Signal, "w1",
                Now.AddSeconds(-death), null, WorkKind.None, new(Round: death, IsIsolated: true));
            lock (_lock) _state = _state.Apply(new PoisonEvent.Struck(strike));
        }
        Changed?.Invoke();
    }
}
