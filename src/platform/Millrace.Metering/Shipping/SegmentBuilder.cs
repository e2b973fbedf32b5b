using Millrace.Metering.Journal;

namespace Millrace.Metering.Shipping;

/// <summary>Passes the records of one hour to an encoder in groups, and sums them up for the manifest.</summary>
internal sealed class SegmentBuilder(ISegmentEncoder encoder)
{
    private readonly List<JournalEntry> _group = [];

    /// <summary>Sequence number of the first record.</summary>
    public long First { get; private set; }

    /// <summary>Sequence number of the last record.</summary>
    public long Last { get; private set; }

    public int Count { get; private set; }

    public DateTimeOffset EarliestAt { get; private set; } = DateTimeOffset.MaxValue;

    public DateTimeOffset LatestAt { get; private set; } = DateTimeOffset.MinValue;

    /// <summary>Adds a record. Records must be added in sequence order.</summary>
    public void Add(JournalEntry entry)
    {
        if (Count++ == 0) First = entry.Sequence;
        Last = entry.Sequence;
        if (entry.Record.At < EarliestAt) EarliestAt = entry.Record.At;
        if (entry.Record.At > LatestAt) LatestAt = entry.Record.At;
        _group.Add(entry);
    }

    /// <summary>Encodes and releases the records that were added since the last call.</summary>
    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        if (_group.Count > 0) await encoder.WriteAsync(_group, cancellationToken);
        _group.Clear();
    }

    /// <summary>Returns the file with all flushed records.</summary>
    public Task<Memory<byte>> CompleteAsync(string records) => encoder.CompleteAsync(records);
}
