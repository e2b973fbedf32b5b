using Millrace.Core.Tickets;
using Millrace.Core.Usage;
using Millrace.Metering.Journal;
using Millrace.Metering.Shipping;

namespace Millrace.Simulation.Usage;

/// <summary>
/// The on-disk state of an epoch, which survives a process kill. Records use the real journal format.
/// </summary>
internal sealed class SimEpoch(EpochName name)
{
    private readonly Dictionary<string, ShipProgress> _progress = [];
    private readonly List<byte[]> _payloads = [];
    private long _floor = name.BeganAt.ToUnixTimeMilliseconds();
    private long _removed;

    public EpochName Name => name;

    /// <summary>Whether the whole epoch has been deleted.</summary>
    public bool IsGone { get; private set; }

    /// <summary>The sequence number of the last record.</summary>
    public long Last => _payloads.Count;

    public ShipProgress GetProgress(string store) =>
        _progress.GetValueOrDefault(store) ?? ShipProgress.CreateInitial(name);

    public void Write(string store, ShipProgress progress) => _progress[store] = progress;

    /// <summary>
    /// Appends a record. As in the real journal, timestamps within an epoch never decrease, except for jobs.
    /// </summary>
    /// <returns>The record with its sequence number and adjusted timestamp.</returns>
    public MarkedUsage Append(UsageRecord record)
    {
        var at = record.At.ToUnixTimeMilliseconds();
        if (record.Lane != Lane.Bulk) _floor = at = Math.Max(at, _floor);
        var frame = new byte[JournalFrame.BytesMax];
        var length = JournalFrame.Write(frame, name.Epoch, Last + 1, record, at);
        _payloads.Add(frame[JournalFrame.HeaderBytes..length]);
        return new(
            new(name.Recorder, name.Epoch, Last), record with { At = DateTimeOffset.FromUnixTimeMilliseconds(at) });
    }

    /// <summary>Returns the last sequence number and a lower bound for the timestamps of future records.</summary>
    public (long Last, DateTimeOffset Reaches) GetFlushedProgress(DateTimeOffset now)
    {
        _floor = Math.Max(_floor, now.ToUnixTimeMilliseconds());
        return (Last, DateTimeOffset.FromUnixTimeMilliseconds(_floor));
    }

    /// <summary>Passes a range of records to the handler, skipping deleted records.</summary>
    public void Read(long first, long last, JournalReader.RecordHandler take)
    {
        for (var sequence = Math.Max(first, _removed + 1); sequence <= last; sequence++)
            take(sequence, _payloads[(int)sequence - 1]);
    }

    /// <summary>Deletes the records up to and including a sequence number.</summary>
    public void RemoveThrough(long sequence) => _removed = Math.Max(_removed, sequence);

    /// <summary>Deletes the whole epoch.</summary>
    public void Remove() => IsGone = true;
}
