using Millrace.Core.Usage;

namespace Millrace.DeliberateBugs;

/// <summary>
/// A deliberately broken ledger that numbers each batch by the clock, so that a resent batch is counted twice.
/// </summary>
internal sealed class UnsequencedLedger(IUsageLedger ledger) : IUsageLedger
{
    public Task PutAsync(UsageBatch batch, CancellationToken cancellationToken)
    {
        var number = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        return ledger.PutAsync(
            batch with { First = number, Last = number + batch.Last - batch.First }, cancellationToken);
    }

    public IAsyncEnumerable<UsageSum> ReadAsync(
        string tenant, DateTimeOffset from, DateTimeOffset until, CancellationToken cancellationToken) =>
        ledger.ReadAsync(tenant, from, until, cancellationToken);

    public Task PutEpochAsync(UsageEpoch epoch, CancellationToken cancellationToken) =>
        ledger.PutEpochAsync(epoch, cancellationToken);

    public IAsyncEnumerable<UsageEpoch> ListEpochsAsync(
        DateTimeOffset endedAfter, CancellationToken cancellationToken) =>
        ledger.ListEpochsAsync(endedAfter, cancellationToken);
}
