using Millrace.Metering.Journal;

namespace Millrace.Metering.Shipping;

/// <summary>
/// The local disk operations needed to ship an epoch. Failures are thrown as <see cref="IOException"/>.
/// </summary>
internal sealed record EpochStorage
{
    /// <summary>The epoch's recorder, number and start time.</summary>
    public required EpochName Name { get; init; }

    /// <summary>The shipping progress that was loaded from disk.</summary>
    public required ShipProgress InitialProgress { get; init; }

    /// <summary>Returns the sequence number of the last record written so far.</summary>
    public required Func<long> Last { get; init; }

    /// <summary>Returns whether the epoch's journal is closed.</summary>
    public required Func<bool> IsClosed { get; init; }

    /// <summary>
    /// Atomically returns the last flushed sequence number and a lower bound for the timestamps of all later records.
    /// Null for an epoch from an earlier run, which receives no more records.
    /// </summary>
    public Func<(long Last, DateTimeOffset Reaches)>? GetFlushedProgress { get; init; }

    /// <summary>Marks the epoch as registered in a store, which allows recording to start.</summary>
    public required Action MarkRegistered { get; init; }

    /// <summary>Saves the shipping progress. The progress is durable when the call returns.</summary>
    public required Action<ShipProgress> Write { get; init; }

    /// <summary>Reads the records in an inclusive range of sequence numbers, in order.</summary>
    public required Action<long, long, JournalReader.RecordHandler> Read { get; init; }
}
