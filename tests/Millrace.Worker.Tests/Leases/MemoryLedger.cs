using System.Collections.Concurrent;
using Millrace.Core.Poison;

namespace Millrace.Worker.Tests.Leases;

/// <summary>An in-memory poison ledger that can simulate an outage.</summary>
internal sealed class MemoryLedger : IPoisonLedger
{
    private readonly Lock _lock = new();
    private volatile PoisonState _state = new(new PoisonRules());

    public event Action? Changed;

    public ConcurrentQueue<Strike> Strikes { get; } = [];

    /// <summary>The IDs of the strikes that were lifted.</summary>
    public ConcurrentQueue<Guid> Acquitted { get; } = [];

    /// <summary>The exception that writes throw, or null if writes succeed.</summary>
    public Exception? WriteError { get; set; }

    /// <summary>A tenant that is treated as having exceeded its crash budget.</summary>
    public string? OverBudgetTenant { get; set; }

    /// <summary>Called when a strike is stored.</summary>
    public Action<Strike>? OnStrike { get; set; }

    /// <summary>Called when an acquittal is stored.</summary>
    public Action<Guid>? OnAcquitted { get; set; }

    public string? LagReason { get; set; }

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    public Task<PoisonVerdict> AddAsync(PoisonEvent poisonEvent, CancellationToken cancellationToken)
    {
        if (WriteError is not null) throw WriteError;
        PoisonState state;
        lock (_lock) _state = state = _state.Apply(poisonEvent);
        Changed?.Invoke();
        if (poisonEvent is PoisonEvent.Acquitted { StrikeId: var lifted })
        {
            Acquitted.Enqueue(lifted);
            OnAcquitted?.Invoke(lifted);
        }
        if (poisonEvent is PoisonEvent.Struck { Strike: var strike })
        {
            Strikes.Enqueue(strike);
            OnStrike?.Invoke(strike);
        }
        return Task.FromResult(state.GetVerdictForEvent(poisonEvent, Now));
    }

    public PoisonVerdict GetVerdict(Fingerprint image, Fingerprint request, string tenant, WorkKind? work)
    {
        var verdict = _state.GetVerdict(image, request, tenant, work, Now);
        return verdict == PoisonVerdict.Clear && tenant == OverBudgetTenant ? PoisonVerdict.Suspect : verdict;
    }

    public StrikeHistory GetHistory(Fingerprint fingerprint) => _state.GetHistory(fingerprint, Now);

    public IReadOnlyList<PoisonEntry> List() => _state.List(Now);
}
