using Millrace.Core.Usage;

namespace Millrace.Ledger;

/// <summary>A ledger decorator that records the duration and outcome of writes.</summary>
internal sealed class MeteredUsageLedger(IUsageLedger ledger, LedgerMetrics metrics, TimeProvider time) : IUsageLedger
{
    public Task PutAsync(UsageBatch batch, CancellationToken cancellationToken) => MeasureAsync(
        "batch", batch.Sums.Count + batch.Jobs.Count, () => ledger.PutAsync(batch, cancellationToken));

    public IAsyncEnumerable<UsageSum> ReadAsync(
        string tenant, DateTimeOffset from, DateTimeOffset until, CancellationToken cancellationToken) =>
        ledger.ReadAsync(tenant, from, until, cancellationToken);

    public IAsyncEnumerable<UsageSum> ReadDaysAsync(
        string tenant, DateTimeOffset from, DateTimeOffset until, CancellationToken cancellationToken) =>
        ledger.ReadDaysAsync(tenant, from, until, cancellationToken);

    public Task PutEpochAsync(UsageEpoch epoch, CancellationToken cancellationToken) =>
        MeasureAsync("epoch", 1, () => ledger.PutEpochAsync(epoch, cancellationToken));

    public IAsyncEnumerable<UsageEpoch> ListEpochsAsync(
        DateTimeOffset endedAfter, CancellationToken cancellationToken) =>
        ledger.ListEpochsAsync(endedAfter, cancellationToken);

    private async Task MeasureAsync(string operation, int rows, Func<Task> put)
    {
        var began = time.GetTimestamp();
        var outcome = "failed";
        try
        {
            await put();
            outcome = "done";
        }
        catch (OperationCanceledException)
        {
            outcome = "abandoned";
            throw;
        }
        finally
        {
            metrics.RecordWrite(operation, outcome, rows, time.GetElapsedTime(began));
        }
    }
}
