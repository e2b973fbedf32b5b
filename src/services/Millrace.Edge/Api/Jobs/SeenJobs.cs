using Millrace.Core.Objects;

namespace Millrace.Edge.Api.Jobs;

/// <summary>
/// Ranges of jobs' keys that a sweep has looked at, each with the time at which the first of its jobs wants something
/// next: until then sweeps leap over it, so that they cost what expires and not what is kept. It stands in memory
/// alone: an edge that has started looks at everything once. Pure.
/// </summary>
/// <param name="rangesMax">Beyond it all is forgotten, and looked at again; one takes some 300 bytes.</param>
internal sealed class SeenJobs(int rangesMax = 100_000)
{
    /// <summary>Objects of one range, about: what is looked at again when one of its jobs wants something.</summary>
    public const int RangeObjects = 1_000;

    // In the order of their keys; none overlaps another.
    private readonly List<SeenRange> _ranges = [];

    /// <summary>How many ranges are known.</summary>
    public int Count => _ranges.Count;

    /// <summary>Where a sweep goes on that has come to a key: there, or behind what wants nothing yet.</summary>
    public ObjectKey Leap(ObjectKey at, DateTimeOffset now)
    {
        for (var index = IndexOf(at); index >= 0 && index < _ranges.Count; index++)
        {
            var range = _ranges[index];
            if (range.From.CompareTo(at) > 0 || range.To.CompareTo(at) <= 0 || range.QuietUntil <= now) break;
            at = range.To;
        }
        return at;
    }

    /// <summary>Where the range begins that a key stands in, if it wants nothing yet; null when it does.</summary>
    public ObjectKey? QuietFrom(ObjectKey at, DateTimeOffset now) =>
        IndexOf(at) is >= 0 and var index && _ranges[index] is var range && range.To.CompareTo(at) > 0
            && range.QuietUntil > now
                ? range.From
                : null;

    /// <summary>Notes what was looked at, in place of what was known of it.</summary>
    public void Note(SeenRange range)
    {
        if (_ranges.Count >= rangesMax) _ranges.Clear();
        var first = CutOff(range);
        _ranges.Insert(first, range);

        // Small ones are joined: each sweep sees the few jobs that have grown old enough since the last.
        if (first + 1 < _ranges.Count && TryJoin(first)) return;
        if (first > 0) TryJoin(first - 1);
    }

    /// <summary>Takes away what is known of a range.</summary>
    /// <returns>The index at which the range belongs now.</returns>
    private int CutOff(SeenRange range)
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

    private bool TryJoin(int index)
    {
        var (one, next) = (_ranges[index], _ranges[index + 1]);
        if (one.To != next.From || one.Objects + next.Objects > RangeObjects) return false;
        var quietUntil = one.QuietUntil < next.QuietUntil ? one.QuietUntil : next.QuietUntil;
        _ranges[index] = new SeenRange(one.From, next.To, one.Objects + next.Objects, quietUntil);
        _ranges.RemoveAt(index + 1);
        return true;
    }

    // Of the last range that begins at a key or before it; -1 when there is none.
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

/// <summary>Keys that were looked at.</summary>
/// <param name="From">Behind this key.</param>
/// <param name="To">Up to this one.</param>
/// <param name="Objects">How many are left there.</param>
/// <param name="QuietUntil">None of its jobs wants anything before.</param>
internal readonly record struct SeenRange(ObjectKey From, ObjectKey To, int Objects, DateTimeOffset QuietUntil);
