namespace Millrace.Metering.Journal;

/// <summary>
/// Reads an epoch's records in order, resuming from the previous position. Unreadable records are skipped and reported
/// as lost; their usage is never estimated. Not thread-safe.
/// </summary>
/// <param name="lost">Invoked with the first and last sequence number of each missing range.</param>
internal sealed class JournalReader(EpochFolder epoch, Action<long, long> lost)
{
    private JournalPlace? _place;

    /// <summary>
    /// Reads the records in an inclusive range of sequence numbers. The records must already have been written.
    /// </summary>
    /// <param name="take">Invoked for each record. The payload is valid only during the call.</param>
    /// <exception cref="IOException">A journal file could not be read.</exception>
    public void Read(long first, long last, Take take)
    {
        var expected = first;
        foreach (var place in Starts(first))
        {
            using var scan = Open(place);
            while (scan.Place.Sequence < last && scan.Next())
            {
                var sequence = scan.Place.Sequence;
                if (sequence < first) continue;
                if (sequence > expected) lost(expected, sequence - 1);
                take(sequence, scan.Payload);
                expected = sequence + 1;
            }
            _place = scan.Place;
            if (expected > last) return;
        }
        if (expected <= last) lost(expected, last);
    }

    private JournalScan Open(JournalPlace place) => JournalScan.OpenAt(epoch.Path, place, epoch.Name.Epoch);

    // Start at the previous position if possible, or else at the last file that begins at or before the range. Then
    // continue with all later files.
    private List<JournalPlace> Starts(long first)
    {
        var files = epoch.Files();
        var starts = new List<JournalPlace>();
        if (_place is { } stood && stood.Sequence < first && files.Contains(stood.Number))
        {
            starts.Add(stood);
            files = [.. files.Where(number => number > stood.Number)];
        }
        foreach (var number in files)
        {
            if (epoch.FirstOf(number) is not { } begins) continue;
            if (begins <= first) starts.Clear();
            starts.Add(new JournalPlace(number, JournalFile.HeadBytes, begins - 1));
        }
        return starts;
    }

    /// <summary>Receives the sequence number and encoded payload of a record.</summary>
    public delegate void Take(long sequence, ReadOnlySpan<byte> payload);
}
