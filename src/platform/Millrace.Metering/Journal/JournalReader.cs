namespace Millrace.Metering.Journal;

/// <summary>
/// Reads an epoch's records in order, resuming from the previous position. Unreadable records are skipped and reported
/// as lost; their usage is never estimated. Not thread-safe.
/// </summary>
/// <param name="lost">Invoked with the first and last sequence number of each missing range.</param>
internal sealed class JournalReader(EpochDirectory epoch, Action<long, long> lost)
{
    private JournalPosition? _place;

    /// <summary>
    /// Reads the records in an inclusive range of sequence numbers. The records must already have been written.
    /// </summary>
    /// <param name="take">Invoked for each record. The payload is valid only during the call.</param>
    /// <exception cref="IOException">A journal file could not be read.</exception>
    public void Read(long first, long last, RecordHandler take)
    {
        var expected = first;
        foreach (var place in GetStartPositions(first))
        {
            using var scan = Open(place);
            while (scan.Position.Sequence < last && scan.MoveNext())
            {
                var sequence = scan.Position.Sequence;
                if (sequence < first) continue;
                if (sequence > expected) lost(expected, sequence - 1);
                take(sequence, scan.Payload);
                expected = sequence + 1;
            }
            _place = scan.Position;
            if (expected > last) return;
        }
        if (expected <= last) lost(expected, last);
    }

    private JournalScanner Open(JournalPosition place) => JournalScanner.OpenAt(epoch.Path, place, epoch.Name.Epoch);

    // Start at the previous position if possible, or else at the last file that begins at or before the range. Then
    // continue with all later files.
    private List<JournalPosition> GetStartPositions(long first)
    {
        var files = epoch.GetFileNumbers();
        var starts = new List<JournalPosition>();
        if (_place is { } stood && stood.Sequence < first && files.Contains(stood.Number))
        {
            starts.Add(stood);
            files = [.. files.Where(number => number > stood.Number)];
        }
        foreach (var number in files)
        {
            if (epoch.GetFirstSequence(number) is not { } begins) continue;
            if (begins <= first) starts.Clear();
            starts.Add(new JournalPosition(number, JournalFile.HeaderBytes, begins - 1));
        }
        return starts;
    }

    /// <summary>Receives the sequence number and encoded payload of a record.</summary>
    public delegate void RecordHandler(long sequence, ReadOnlySpan<byte> payload);
}
