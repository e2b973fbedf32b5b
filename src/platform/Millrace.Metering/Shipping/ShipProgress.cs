using System.Text.Json.Serialization;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;
using Millrace.Metering.Journal;

namespace Millrace.Metering.Shipping;

/// <summary>
/// The progress of shipping one epoch to one store. A shipment's range is persisted before it is sent, so a retry after
/// a crash uses the same range. The methods return new instances, which the caller must persist before acting on them.
/// </summary>
/// <param name="Done">Sequence number of the last acknowledged record, or 0 if there is none.</param>
/// <param name="Reaches">Lower bound for the timestamps of all records after <paramref name="Done"/>.</param>
/// <param name="Cut">The pending shipment, or null if there is none.</param>
/// <param name="HasEnded">Whether the store has received the epoch's final checkpoint.</param>
internal sealed record ShipProgress(long Done, DateTimeOffset Reaches, ShipmentRange? Cut, bool HasEnded)
{
    /// <summary>The records after <see cref="Done"/> that have been acknowledged except for their cache hits.</summary>
    public DeferredHits? Deferred { get; init; }

    /// <summary>Sequence number of the last record that has been part of an acknowledged shipment.</summary>
    [JsonIgnore] public long Sent => Deferred?.Through ?? Done;

    /// <summary>Creates the progress of an epoch that has not shipped anything yet.</summary>
    public static ShipProgress CreateInitial(EpochName epoch) => new(0, epoch.BeganAt, null, false);

    /// <summary>
    /// Returns the range of the next shipment, or null if there is nothing to ship. Call this method only if no
    /// shipment is pending. If the range ends before <paramref name="last"/>, the caller must correct its
    /// <see cref="ShipmentRange.Reaches"/> value.
    /// </summary>
    /// <param name="last">Sequence number of the last flushed record.</param>
    /// <param name="reaches">Lower bound for the timestamps of all records after <paramref name="last"/>.</param>
    public ShipmentRange? GetNextShipment(long last, DateTimeOffset reaches, int recordsMax) =>
        last <= Sent ? null : new ShipmentRange(Sent + 1, Math.Min(last, Sent + recordsMax), reaches);

    /// <summary>Returns a copy with the specified shipment pending.</summary>
    public ShipProgress WithPending(ShipmentRange cut) => this with { Cut = cut };

    /// <summary>Returns a copy in which the pending shipment is acknowledged.</summary>
    public ShipProgress WithConfirmed() => Cut!.Part == ShipmentPart.AllButHits
        ? this with { Deferred = new(Cut.Last, Cut.Reaches), Cut = null }
        : WithDroppedThrough(Cut.Last) with { Reaches = MaxReaches(Cut.Reaches) };

    /// <summary>Returns a copy that skips the unacknowledged records up to the specified sequence number.</summary>
    public ShipProgress WithDroppedThrough(long through) =>
        this with { Done = through, Cut = null, Deferred = Deferred?.Through > through ? Deferred : null };

    /// <summary>
    /// Returns a copy with <see cref="Reaches"/> advanced, provided that all records have been shipped.
    /// </summary>
    /// <param name="last">Sequence number of the last record.</param>
    /// <param name="reaches">Lower bound for the timestamps of all records after <paramref name="last"/>.</param>
    public ShipProgress WithCheckpointTime(long last, DateTimeOffset reaches)
    {
        if (last != Sent || Cut is not null) return this;
        return Deferred is null
            ? this with { Reaches = MaxReaches(reaches) }
            : this with { Deferred = new(last, reaches) };
    }

    /// <summary>Returns a copy in which the store has received the final checkpoint.</summary>
    public ShipProgress WithEnded() => this with { HasEnded = true };

    /// <summary>Creates the checkpoint to send to the store.</summary>
    public UsageEpoch ToCheckpoint(EpochName name, bool hasEnded) =>
        new(name.Recorder, name.Epoch, name.BeganAt, Done, Reaches, hasEnded);

    /// <summary>Determines which of an epoch's records can be deleted.</summary>
    /// <param name="stores">The epoch's progress for each store.</param>
    /// <returns>
    /// The last sequence number that all stores have acknowledged, or null if the entire epoch can be deleted.
    /// </returns>
    public static long? GetDeletableThrough(IReadOnlyCollection<ShipProgress> stores) =>
        stores.All(store => store.HasEnded) ? null : stores.Min(store => store.Done);

    private DateTimeOffset MaxReaches(DateTimeOffset reaches) => reaches > Reaches ? reaches : Reaches;
}

/// <summary>A range of consecutive records of an epoch that are shipped together.</summary>
/// <param name="First">Sequence number of the first record.</param>
/// <param name="Last">Sequence number of the last record.</param>
/// <param name="Reaches">
/// Lower bound for the timestamps of all later records. Becomes the checkpoint time when the shipment is acknowledged.
/// </param>
internal sealed record ShipmentRange(long First, long Last, DateTimeOffset Reaches)
{
    public ShipmentPart Part { get; init; }

    /// <summary>Returns whether a record in the range belongs to the shipment.</summary>
    public bool Includes(UsageRecord record) =>
        Part == ShipmentPart.All || IsHit(record) == (Part == ShipmentPart.Hits);

    public static bool IsHit(UsageRecord record) => record is { Class: UsageClass.Hit, Lane: not Lane.Bulk };
}

/// <summary>The records of a range that a shipment includes. The numbers are stored.</summary>
internal enum ShipmentPart
{
    All = 0,
    AllButHits = 1,
    Hits = 2,
}

/// <param name="Through">Sequence number of the last record whose cache hits wait.</param>
/// <param name="Reaches">Lower bound for the timestamps of all later records.</param>
internal sealed record DeferredHits(long Through, DateTimeOffset Reaches);
