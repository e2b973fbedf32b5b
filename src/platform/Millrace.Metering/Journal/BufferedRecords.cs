using Millrace.Core.Usage;

namespace Millrace.Metering.Journal;

/// <summary>A bounded in-memory queue for usage records while the disk is failing. Thread-safe.</summary>
internal sealed class BufferedRecords(int max)
{
    private readonly Lock _lock = new();
    private readonly Queue<UsageRecord> _records = [];
    private volatile int _count;

    public int Count => _count;

    /// <summary>Buffers a record if the disk is still failing.</summary>
    /// <param name="isNeeded">Returns whether the disk is failing. Evaluated under the buffer's lock.</param>
    public BufferOutcome Add(UsageRecord record, Func<bool> isNeeded)
    {
        lock (_lock)
        {
            if (!isNeeded()) return BufferOutcome.Over;
            if (_records.Count >= max) return BufferOutcome.Full;
            _records.Enqueue(record);
            _count = _records.Count;
            return BufferOutcome.Held;
        }
    }

    /// <summary>Returns the oldest record, or null if the buffer is empty.</summary>
    public UsageRecord? Peek()
    {
        lock (_lock) return _records.TryPeek(out var first) ? first : null;
    }

    /// <summary>Removes the oldest record. Call this method after the record has been written to the journal.</summary>
    public void Remove()
    {
        lock (_lock)
        {
            _records.Dequeue();
            _count = _records.Count;
        }
    }

    /// <summary>Runs an action under the lock if the buffer is empty. Returns whether the action ran.</summary>
    public bool RunIfEmpty(Action act)
    {
        lock (_lock)
        {
            if (_records.Count > 0) return false;
            act();
            return true;
        }
    }
}

/// <summary>The result of an attempt to buffer a record.</summary>
internal enum BufferOutcome
{
    /// <summary>The record was buffered.</summary>
    Held,

    /// <summary>The buffer is full.</summary>
    Full,

    /// <summary>The disk has recovered, so the record should be written to the journal instead.</summary>
    Over,
}
