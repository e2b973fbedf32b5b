using Millrace.Core.Objects;

namespace Millrace.Edge.Api.Jobs;

/// <summary>
/// An in-memory index of the job key ranges that sweeps have examined, each with the earliest time at which one of its
/// jobs needs cleanup. Sweeps skip a range until that time, so their cost depends on the number of expiring jobs rather
/// than stored jobs. After a restart, the edge examines every job once.
/// </summary>
/// <param name="rangesMax">The number of ranges at which the index is cleared. Each range uses about 300 bytes.</param>
internal sealed class SweptRangeIndex(int rangesMax = 100_000)
{
    /// <summary>
    /// The approximate number of objects per range. The whole range is examined again when one of its jobs is due.
    /// </summary>
    public const int RangeObjects = 1_000;

    // The ranges are sorted by key and do not overlap.
    private readonly List<SweptRange> _ranges = [];

    /// <summary>The number of ranges in the index.</summary>
    public int Count => _ranges.Count;

    /// <summary>
    /// Returns the key at which a sweep should continue, skipping any ranges at the given key that are not due yet.
    /// </summary>
    public ObjectKey SkipNotDue(ObjectKey at, DateTimeOffset now)
    {
        for (var index = IndexOf(at); index >= 0 && index < _ranges.Count; index++)
        {
            var range = _ranges[index];
            if (range.From.CompareTo(at) > 0 || range.To.CompareTo(at) <= 0 || range.QuietUntil <= now) break;
            at = range.To;
        }
        return at;
    }

    /// <summary>
    /// Returns the start of the range that contains a key if that range is not due yet, or null otherwise.
    /// </summary>
    public ObjectKey? FindNotDueRangeStart(ObjectKey at, DateTimeOffset now) =>
        IndexOf(at) is >= 0 and var index && _ranges[index] is var range && range.To.CompareTo(at) > 0
            && range.QuietUntil > now
                ? range.From
                : null;

    /// <summary>Records an examined range, replacing any overlapping entries.</summary>
    public void Record(SweptRange range)
    {
        if (_ranges.Count >= rangesMax) _ranges.Clear();
        var first = RemoveOverlaps(range);
        _ranges.Insert(first, range);

        // Merge small ranges, because each sweep adds only the few jobs that have become old enough since the previous
        // sweep.
        if (first + 1 < _ranges.Count && TryMerge(first)) return;
        if (first > 0) TryMerge(first - 1);
    }

    /// <summary>Removes or trims the entries that overlap a range.</summary>
    /// <returns>The index at which to insert the range.</returns>
    private int RemoveOverlaps(SweptRange range)
    {
        var first = IndexOf(range.From);
        if (first < 0 || _ranges[first].From.CompareTo(range.From) < 0) first++;
        if (first > 0 && _ranges[first - 1] is var before && before.To.CompareTo(range.From) > 0)
            _ranges[first - 1] = before with { To = range.From };
        var end = first;
        while (end < _ranges.Count && _ranges[end].From.CompareTo(range.To) < 0) end++;
        _ranges.RemoveRange(first, end - first);
        return first;
    }

    private bool TryMerge(int index)
    {
        var (one, next) = (_ranges[index], _ranges[index + 1]);
        if (one.To != next.From || one.Objects + next.Objects > RangeObjects) return false;
        var quietUntil = one.QuietUntil < next.QuietUntil ? one.QuietUntil : next.QuietUntil;
        _ranges[index] = new SweptRange(one.From, next.To, one.Objects + next.Objects, quietUntil);
        _ranges.RemoveAt(index + 1);
        return true;
    }

    // Returns the index of the last range that starts at or before the key, or -1 if there is none.
    private int IndexOf(ObjectKey key)
    {
        var (low, high) = (0, _ranges.Count - 1);
        while (low <= high)
        {
            var middle = (low + high) / 2;
            if (_ranges[middle].From.CompareTo(key) <= 0) low = middle + 1;
            else high = middle - 1;
        }
        return high;
    }
}

/// <summary>A range of keys that a sweep has examined.</summary>
/// <param name="From">The exclusive lower bound.</param>
/// <param name="To">The upper bound.</param>
/// <param name="Objects">The number of objects that remain in the range.</param>
/// <param name="QuietUntil">The time before which no job in the range needs cleanup.</param>
internal readonly record struct SweptRange(ObjectKey From, ObjectKey To, int Objects, DateTimeOffset QuietUntil);
