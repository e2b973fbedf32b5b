namespace Millrace.Edge.Jobs.Cleanup;

/// <summary>
/// An in-memory index of one tenant's jobs. It divides the creation times into ranges, and stores for each range the
/// lowest age at which one of its jobs needs cleanup. Sweeps examine only the jobs that have reached that age, so their
/// cost depends on the number of expiring jobs rather than stored jobs. Jobs with the same retention period share one
/// range, however many there are. All times are in milliseconds. Not thread-safe.
/// </summary>
/// <param name="ageMin">The age at which a job is examined for the first time.</param>
internal sealed class SweptRangeIndex(long ageMin)
{
    /// <summary>The maximum number of ranges. Merging ranges causes early examinations, but never late ones.</summary>
    public const int RangesMax = 64;

    // Ages differ slightly even between jobs with the same retention period, which starts at acceptance.
    private const long SimilarAges = 60_000;

    // Sorted by start. Each range ends where the next one starts, and the last range has no end.
    private readonly List<(long Start, long Age)> _ranges = [(0, ageMin)];

    /// <summary>The number of ranges in the index.</summary>
    public int Count => _ranges.Count;

    /// <summary>Returns the newest creation times that are due, or null if there are none.</summary>
    /// <param name="newest">The latest creation time to consider.</param>
    public CreationRange? FindDue(long newest, long now)
    {
        for (var index = _ranges.Count - 1; index >= 0; index--)
        {
            var (start, age) = _ranges[index];
            var due = Math.Min(newest, now - age);
            if (due >= start) return new CreationRange(start, due);
            newest = Math.Min(newest, start - 1);
        }
        return null;
    }

    /// <summary>Records that no job in a range needs cleanup before it reaches an age.</summary>
    public void Record(CreationRange range, long age)
    {
        var next = range.Newest + 1;
        var ageAfter = _ranges.FindLast(each => each.Start <= next).Age;
        _ranges.RemoveAll(each => each.Start >= range.Oldest && each.Start <= next);
        _ranges.InsertRange(
            _ranges.Count(each => each.Start < range.Oldest),
            [(range.Oldest, Math.Max(age, ageMin)), (next, ageAfter)]);
        while (_ranges.Count > 1)
        {
            var index = Enumerable.Range(1, _ranges.Count - 1).MinBy(GetAgeDifference);
            if (_ranges.Count <= RangesMax && GetAgeDifference(index) > SimilarAges) break;
            _ranges[index - 1] = (_ranges[index - 1].Start, Math.Min(_ranges[index - 1].Age, _ranges[index].Age));
            _ranges.RemoveAt(index);
        }
    }

    private long GetAgeDifference(int index) => Math.Abs(_ranges[index].Age - _ranges[index - 1].Age);
}

/// <summary>An inclusive range of job creation times, in Unix milliseconds.</summary>
internal readonly record struct CreationRange(long Oldest, long Newest);
