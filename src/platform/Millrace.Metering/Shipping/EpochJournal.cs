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
    public ShipProgress Progress { get; private set; } = storage.Found;

    /// <summary>Sequence number of the last record written so far.</summary>
    public long Last => storage.Last();

    /// <summary>Whether the epoch's journal is closed.</summary>
    public bool IsOver => storage.IsOver();

    /// <summary>Creates an instance for an epoch from an earlier run of the process.</summary>
    /// <param name="folder">The epoch's directory, which must already have been recovered.</param>
    /// <param name="last">Sequence number of the epoch's last record.</param>
    /// <param name="store">Name of the destination store.</param>
    public static EpochJournal Of(
        EpochFolder folder, long last, string store, MeteringMetrics metrics, ILogger logger) => new(new EpochStorage
        {
            Name = folder.Name,
            Found = ShipFile.Read(folder, store),
            Last = () => last,
            IsOver = () => true,
            Announce = () => { },
            Write = progress => ShipFile.Write(folder, store, progress),
            Read = Reader(folder, metrics, logger),
        });

    /// <summary>Creates an instance for the current epoch.</summary>
    public static EpochJournal Of(UsageJournal journal, string store, MeteringMetrics metrics, ILogger logger) =>
        new(new EpochStorage
        {
            Name = journal.Epoch.Name,
            Found = ShipFile.Read(journal.Epoch, store),
            Last = () => journal.Written,
            IsOver = () => journal.IsClosed,
            Look = () => Look(journal),
            Announce = journal.Announce,
            Write = progress => ShipFile.Write(journal.Epoch, store, progress),
            Read = Reader(journal.Epoch, metrics, logger),
        });

    /// <summary>
    /// Returns the pending shipment, or else selects and persists a new range of flushed, unshipped records. Returns
    /// null if there is nothing to ship.
    /// </summary>
    /// <exception cref="IOException">A disk operation failed.</exception>
    public ShipCut? Cut(int recordsMax)
    {
        if (Progress.Cut is { } before) return before;
        var (last, reaches) = Look();
        if (Progress.Next(last, reaches, recordsMax) is not { } cut) return null;
        if (cut.Last < last) cut = cut with { Reaches = LatestOf(cut) };
        Write(Progress.Cutting(cut));
        return cut;
    }

    /// <summary>Records that the store has acknowledged the pending shipment.</summary>
    /// <exception cref="IOException">The progress could not be saved.</exception>
    public void Confirm() => Write(Progress.Confirmed());

    /// <summary>Drops the unacknowledged records up to the specified sequence number for this store.</summary>
    /// <exception cref="IOException">The progress could not be saved.</exception>
    public void GoWithout(long through) => Write(Progress.Without(through));

    /// <summary>Marks the epoch as registered in the store.</summary>
    public void Announce() => storage.Announce();

    /// <summary>Advances the checkpoint time to the present if all records have been shipped.</summary>
    public void Reach()
    {
        var (last, reaches) = Look();
        Progress = Progress.Reaching(last, reaches);
    }

    /// <summary>Records that the store has received the epoch's final checkpoint.</summary>
    /// <exception cref="IOException">The progress could not be saved.</exception>
    public void End() => Write(Progress.Ended());

    /// <summary>Reads the records of a shipment in order.</summary>
    /// <exception cref="IOException">A journal file could not be read.</exception>
    public void Read(ShipCut cut, JournalReader.Take take) => storage.Read(cut.First, cut.Last, take);

    private (long Last, DateTimeOffset Reaches) Look() => storage.Look?.Invoke() ?? (storage.Last(), Progress.Reaches);

    // Flush before shipping, so that a power failure cannot lose a sequence number that a store has already received.
    private static (long Last, DateTimeOffset Reaches) Look(UsageJournal journal)
    {
        var (written, reaches) = journal.Look();
        journal.Flush();
        return (written, reaches);
    }

    // Timestamps never decrease within an epoch, so a shipment's latest timestamp is a lower bound for all later
    // records. Durable jobs are excluded because they keep the timestamp of their outcome.
    private DateTimeOffset LatestOf(ShipCut cut)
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

    private static Action<long, long, JournalReader.Take> Reader(
        EpochFolder folder, MeteringMetrics metrics, ILogger logger)
    {
        var reader = new JournalReader(folder, (first, last) =>
        {
            metrics.Lost(last - first + 1);
            LogLost(logger, folder.Name.Recorder, folder.Name.Epoch, first, last, folder.Path);
        });
        return reader.Read;
    }

    [LoggerMessage(8010, LogLevel.Error,
        "Usage records {First} to {Last} of {Recorder}, epoch {Epoch}, could not be read from {Folder} and are lost")]
    private static partial void LogLost(
        ILogger logger, string recorder, long epoch, long first, long last, string folder);
}
