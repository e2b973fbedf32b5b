namespace Millrace.Drills.History;

/// <summary>Records a history. Each entry is numbered, timestamped, kept in memory and written as one line.</summary>
internal sealed class HistoryRecorder(TextWriter lines, TimeProvider time)
{
    /// <summary>Maximum number of entries. Enough for more than an hour at 100 operations per second.</summary>
    public const int EntriesMax = 2_000_000;

    private readonly Lock _lock = new();
    private readonly List<HistoryEntry> _entries = [];
    private readonly long _start = time.GetTimestamp();

    public DateTimeOffset StartedAt { get; } = time.GetUtcNow();

    /// <summary>All entries so far, in order.</summary>
    public IReadOnlyList<HistoryEntry> Entries
    {
        get
        {
            lock (_lock) return [.. _entries];
        }
    }

    /// <summary>Nanoseconds since the start of the history.</summary>
    public long NowNs => Nanoseconds(time.GetElapsedTime(_start));

    /// <summary>Appends an entry with the next index and the current time.</summary>
    /// <exception cref="InvalidOperationException">The history is full.</exception>
    public void Append(HistoryEntry entry)
    {
        lock (_lock) Store(entry with { TNs = NowNs });
    }

    /// <summary>Appends an entry for an event from a process's log, with the logged time.</summary>
    /// <exception cref="InvalidOperationException">The history is full.</exception>
    public void AppendAt(HistoryEntry entry, DateTimeOffset at)
    {
        lock (_lock) Store(entry with { TNs = Nanoseconds(at - StartedAt) });
    }

    private void Store(HistoryEntry entry)
    {
        if (_entries.Count == EntriesMax)
            throw new InvalidOperationException($"The history is limited to {EntriesMax} entries.");
        entry = entry with { Index = _entries.Count };
        _entries.Add(entry);
        lines.WriteLine(HistorySerializer.Write(entry));
    }

    private static long Nanoseconds(TimeSpan span) => span.Ticks * TimeSpan.NanosecondsPerTick;
}
