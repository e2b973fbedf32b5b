using Microsoft.Extensions.Logging;
using Millrace.Core.Tickets;
using Millrace.Metering.Journal;

namespace Millrace.Metering.Shipping;

/// <summary>Tracks the shipping of one epoch's journal to one store. Not thread-safe.</summary>
internal sealed partial class EpochJournal(EpochStorage storage)
{
    /// <summary>The epoch's recorder, number and start time.</summary>
    public EpochName Name => storage.Name;

    /// <summary>The current shipping progress.</summary>
    public ShipProgress Progress { get; private set; } = storage.InitialProgress;

    /// <summary>Sequence number of the last record written so far.</summary>
    public long Last => storage.Last();

    /// <summary>Whether the epoch's journal is closed.</summary>
    public bool IsClosed => storage.IsClosed();

    /// <summary>Creates an instance for an epoch from an earlier run of the process.</summary>
    /// <param name="folder">The epoch's directory, which must already have been recovered.</param>
    /// <param name="last">Sequence number of the epoch's last record.</param>
    /// <param name="store">Name of the destination store.</param>
    public static EpochJournal Create(
        EpochDirectory folder, long last, string store, MeteringMetrics metrics, ILogger logger) => new(new EpochStorage
        {
            Name = folder.Name,
            InitialProgress = ShipProgressFile.Read(folder, store),
            Last = () => last,
            IsClosed = () => true,
            MarkRegistered = () => { },
            Write = progress => ShipProgressFile.Write(folder, store, progress),
            Read = CreateReader(folder, metrics, logger),
        });

    /// <summary>Creates an instance for the current epoch.</summary>
    public static EpochJournal Create(UsageJournal journal, string store, MeteringMetrics metrics, ILogger logger) =>
        new(new EpochStorage
        {
            Name = journal.Epoch.Name,
            InitialProgress = ShipProgressFile.Read(journal.Epoch, store),
            Last = () => journal.Written,
            IsClosed = () => journal.IsClosed,
            GetFlushedProgress = () => GetFlushedProgress(journal),
            MarkRegistered = journal.MarkRegistered,
            Write = progress => ShipProgressFile.Write(journal.Epoch, store, progress),
            Read = CreateReader(journal.Epoch, metrics, logger),
        });

    /// <summary>
    /// Returns the pending shipment, or else selects and persists a new range of flushed, unshipped records. Returns
    /// null if there is nothing to ship.
    /// </summary>
    /// <param name="through">No new range is selected once this record has been sent.</param>
    /// <exception cref="IOException">A disk operation failed.</exception>
    public ShipmentRange? GetNextShipment(IDelivery delivery, long through)
    {
        if (Progress.Cut is { } before) return before;
        var cut = HitDeferral.FindDue(this) ?? (Progress.Sent < through ? SelectRange(delivery) : null);
        if (cut is not null) Write(Progress.WithPending(cut));
        return cut;
    }

    /// <summary>Records that the store has acknowledged the pending shipment.</summary>
    /// <exception cref="IOException">The progress could not be saved.</exception>
    public void Confirm() => Write(Progress.WithConfirmed());

    /// <summary>Drops the unacknowledged records up to the specified sequence number for this store.</summary>
    /// <exception cref="IOException">The progress could not be saved.</exception>
    public void DropThrough(long through) => Write(Progress.WithDroppedThrough(through));

    /// <summary>Marks the epoch as registered in the store.</summary>
    public void MarkRegistered() => storage.MarkRegistered();

    /// <summary>Advances the checkpoint time to the present if all records have been shipped.</summary>
    public void AdvanceCheckpointTime()
    {
        var (last, reaches) = GetFlushedProgress();
        Progress = Progress.WithCheckpointTime(last, reaches);
    }

    /// <summary>Records that the store has received the epoch's final checkpoint.</summary>
    /// <exception cref="IOException">The progress could not be saved.</exception>
    public void MarkEnded() => Write(Progress.WithEnded());

    /// <summary>Reads the records of a shipment in order.</summary>
    /// <exception cref="IOException">A journal file could not be read.</exception>
    public void Read(ShipmentRange cut, JournalReader.RecordHandler take) => storage.Read(cut.First, cut.Last, take);

    private ShipmentRange? SelectRange(IDelivery delivery)
    {
        var (last, reaches) = GetFlushedProgress();
        if (Progress.GetNextShipment(last, reaches, delivery.RecordsMax) is not { } cut) return null;
        if (cut.Last < last) cut = cut with { Reaches = GetLatestTimestamp(cut) };
        var defersHits = delivery.Aggregates && HitDeferral.Applies(this, cut);
        return defersHits ? cut with { Part = ShipmentPart.AllButHits } : cut;
    }

    private (long Last, DateTimeOffset Reaches) GetFlushedProgress() =>
        storage.GetFlushedProgress?.Invoke() ?? (storage.Last(), Progress.Reaches);

    // Flush before shipping, so that a power failure cannot lose a sequence number that a store has already received.
    private static (long Last, DateTimeOffset Reaches) GetFlushedProgress(UsageJournal journal)
    {
        var (written, reaches) = journal.GetProgress();
        journal.Flush();
        return (written, reaches);
    }

    // Timestamps never decrease within an epoch, so a shipment's latest timestamp is a lower bound for all later
    // records. Durable jobs are excluded because they keep the timestamp of their outcome.
    private DateTimeOffset GetLatestTimestamp(ShipmentRange cut)
    {
        var latest = Progress.Reaches;
        Read(cut, (sequence, payload) =>
        {
            var record = JournalFrame.Read(sequence, payload).Record;
            if (record.Lane != Lane.Bulk && record.At > latest) latest = record.At;
        });
        return latest;
    }

    private void Write(ShipProgress progress)
    {
        storage.Write(progress);
        Progress = progress;
    }

    private static Action<long, long, JournalReader.RecordHandler> CreateReader(
        EpochDirectory folder, MeteringMetrics metrics, ILogger logger)
    {
        var reader = new JournalReader(folder, (first, last) =>
        {
            metrics.RecordLost(last - first + 1);
            LogLost(logger, folder.Name.Recorder, folder.Name.Epoch, first, last, folder.Path);
        });
        return reader.Read;
    }

    [LoggerMessage(8010, LogLevel.Error,
        "Usage records {First} to {Last} of process {Recorder} (journal epoch {Epoch}) could not be read from "
        + "{Folder} and are lost")]
    private static partial void LogLost(
        ILogger logger, string recorder, long epoch, long first, long last, string folder);
}
