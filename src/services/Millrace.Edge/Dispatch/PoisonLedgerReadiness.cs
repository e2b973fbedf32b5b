using Millrace.Core.Poison;
using Millrace.Edge.Http.Health;

namespace Millrace.Edge.Dispatch;

/// <summary>
/// Reports a new edge as not ready while it loads the poison ledger, because it could otherwise dispatch quarantined
/// images. The wait is limited: all edges share the ledger, so a ledger outage would otherwise remove the whole region
/// from its load balancer.
/// </summary>
internal sealed class PoisonLedgerReadiness(IPoisonLedger ledger, TimeProvider time) : IReadinessCheck
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(15);

    private readonly long _startedAt = time.GetTimestamp();
    private volatile bool _wasLoaded;

    public string? NotReadyReason
    {
        get
        {
            if (_wasLoaded || time.GetElapsedTime(_startedAt) >= WaitMax) return null;
            var reason = ledger.LagReason;
            if (reason is null) _wasLoaded = true;
            return reason;
        }
    }
}
