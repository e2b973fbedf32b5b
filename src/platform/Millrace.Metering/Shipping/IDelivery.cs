using Millrace.Core.Usage;

namespace Millrace.Metering.Shipping;

/// <summary>
/// A destination for usage: the usage ledger or the object store. All operations are idempotent. Failures are thrown as
/// <see cref="UsageLedgerException"/>, <see cref="IOException"/> or <see cref="TimeoutException"/>.
/// </summary>
internal interface IDelivery
{
    /// <summary>The store's name in file names, metrics and logs.</summary>
    string Store { get; }

    /// <summary>The interval between shipments.</summary>
    TimeSpan Interval { get; }

    /// <summary>Maximum number of records per shipment.</summary>
    int RecordsMax { get; }

    /// <summary>Whether the store receives sums, and supports <see cref="ShipmentRange.Part"/>.</summary>
    bool Aggregates => false;

    /// <summary>Ships a range of records and returns when all of them are stored.</summary>
    Task ShipAsync(EpochJournal epoch, ShipmentRange cut, CancellationToken cancellationToken);

    /// <summary>Stores an epoch's checkpoint.</summary>
    Task PutCheckpointAsync(UsageEpoch checkpoint, CancellationToken cancellationToken);
}
