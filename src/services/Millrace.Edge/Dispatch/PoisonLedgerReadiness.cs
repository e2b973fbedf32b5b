using Millrace.Core.Poison;
using Millrace.Edge.Http.Health;

namespace Millrace.Edge.Dispatch;

/// <summary>
/// Keeps traffic from a new edge while it reads the poison ledger, as its verdicts would be too mild. Only for a while:
/// all edges share the ledger, so a broken one would take the whole region off its balancer.
/// </summary>
internal sealed class PoisonLedgerReadiness(IPoisonLedger ledger, TimeProvider time) : IReadinessCheck
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(15);

    private readonly long _startedAt = time.GetTimestamp();

    public string? Unready => time.GetElapsedTime(_startedAt) < WaitMax ? ledger.Behind : null;
}
