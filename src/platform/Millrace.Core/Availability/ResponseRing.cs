namespace Millrace.Core.Availability;

/// <summary>
/// A fixed-size ring buffer of response counts in equal time buckets. Counts older than the oldest retained bucket are
/// dropped.
/// </summary>
/// <param name="bucket">The duration of one bucket. Buckets start at multiples of this duration since year 1.</param>
/// <param name="length">The number of buckets to retain.</param>
internal sealed class ResponseRing(TimeSpan bucket, int length)
{
    private readonly Slot[] _slots = new Slot[length];
    private long _newest = -1;

    /// <summary>Adds counts to the bucket that contains the given time.</summary>
    public void Add(DateTimeOffset at, ResponseCounts counts)
    {
        var index = IndexOf(at);
        if (index > _newest) _newest = index;
        if (index <= _newest - length) return;
        ref var slot = ref _slots[index % length];
        slot = slot.Index == index ? slot with { Counts = slot.Counts.Plus(counts) } : new(index, counts);
    }

    /// <summary>Adds one response to the bucket that contains the given time.</summary>
    public void Add(DateTimeOffset at, ResponseKind kind) => Add(at, default(ResponseCounts).With(kind));

    /// <summary>
    /// Returns the start of a window, which is the start of the current bucket minus the window length.
    /// </summary>
    public DateTimeOffset GetWindowStart(TimeSpan window, DateTimeOffset now) =>
        GetBucketStart(IndexOf(now) - (window.Ticks / bucket.Ticks));

    /// <summary>Returns the total counts from the start of the window until now.</summary>
    public ResponseCounts Sum(TimeSpan window, DateTimeOffset now)
    {
        var (first, last) = (IndexOf(GetWindowStart(window, now)), IndexOf(now));
        var sum = default(ResponseCounts);
        foreach (var slot in _slots)
        {
            if (slot.Index >= first && slot.Index <= last) sum = sum.Plus(slot.Counts);
        }
        return sum;
    }

    /// <summary>Returns the retained buckets that are not empty, oldest first.</summary>
    public IEnumerable<(DateTimeOffset From, ResponseCounts Counts)> GetBuckets(DateTimeOffset now) => _slots
        .Where(slot => slot.Counts != default && slot.Index > IndexOf(now) - length && slot.Index <= IndexOf(now))
        .OrderBy(slot => slot.Index)
        .Select(slot => (GetBucketStart(slot.Index), slot.Counts));

    private long IndexOf(DateTimeOffset at) => at.UtcTicks / bucket.Ticks;

    private DateTimeOffset GetBucketStart(long index) => new(index * bucket.Ticks, TimeSpan.Zero);

    private readonly record struct Slot(long Index, ResponseCounts Counts);
}
