using Millrace.Core.Usage;

namespace Millrace.Metering.Shipping;

/// <summary>Ships usage totals to the usage ledger.</summary>
internal sealed class LedgerDelivery(IUsageLedger ledger, MeteringOptions options) : IDelivery
{
    public string Store => "ledger";

    public TimeSpan Interval => options.BatchInterval;

    public int RecordsMax => options.BatchRecordsMax;

    public bool Aggregates => true;

    public Task ShipAsync(EpochJournal epoch, ShipmentRange cut, CancellationToken cancellationToken)
    {
        using var sums = new UsageBatchBuilder(cut);
        epoch.Read(cut, sums.Add);
        return ledger.PutAsync(sums.ToBatch(epoch.Name), cancellationToken);
    }

    public Task PutCheckpointAsync(UsageEpoch checkpoint, CancellationToken cancellationToken) =>
        ledger.PutEpochAsync(checkpoint, cancellationToken);
}
