namespace Millrace.Core.Availability;

/// <summary>
/// Response counts for the last 5 minutes, hour and 30 days, stored per minute for one hour and per hour for 30 days
/// (about 40 KB). Callers supply timestamps, which must not decrease. Each window includes the current partial bucket,
/// so it exceeds its nominal length by less than one bucket.
/// </summary>
public sealed class ResponseWindows
{
    /// <summary>The names and lengths of the reported windows, shortest first.</summary>
    public static IReadOnlyList<(string Name, TimeSpan Length)> All { get; } =
    [
        ("5m", TimeSpan.FromMinutes(5)), ("1h", TimeSpan.FromHours(1)), ("30d", TimeSpan.FromDays(30)),
    ];

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly ResponseRing _minutes = new(Minute, 61);
    private readonly ResponseRing _hours = new(Hour, (30 * 24) + 1);
    private readonly DateTimeOffset _begun;

    /// <summary>Creates empty windows.</summary>
    /// <param name="begun">The time at which counting started.</param>
    public ResponseWindows(DateTimeOffset begun) => (_begun, Since) = (begun, begun);

    /// <summary>The time at which counting started, including history restored from earlier runs.</summary>
    public DateTimeOffset Since { get; private set; }

    /// <summary>Counts a response.</summary>
    public void Add(DateTimeOffset at, ResponseKind kind)
    {
        _minutes.Add(at, kind);
        _hours.Add(at, kind);
    }

    /// <summary>
    /// Restores the hourly counts of an earlier run. Per-minute counts are not restored. Hours in the future, which
    /// result from an incorrect clock, are dropped.
    /// </summary>
    /// <returns>False if the history was ignored because it starts later than the current run.</returns>
    public bool Restore(ResponseHistory history)
    {
        if (history.Since > _begun) return false;
        foreach (var (from, counts) in history.Hours.Where(hour => hour.From <= _begun)) _hours.Add(from, counts);
        Since = history.Since;
        return true;
    }

    /// <summary>Returns the history to save for the next run.</summary>
    public ResponseHistory GetHistory(DateTimeOffset now)
    {
        var oldest = _hours.GetWindowStart(TimeSpan.FromDays(30), now);
        return new(Since > oldest ? Since : oldest, [.. _hours.GetBuckets(now)]);
    }

    /// <summary>
    /// Returns the counts of a window and the time from which they were collected. That time is later than the start of
    /// the window until the window has filled.
    /// </summary>
    /// <param name="window">One of the lengths in <see cref="All"/>.</param>
    /// <param name="now">The end of the window.</param>
    public (DateTimeOffset Since, ResponseCounts Counts) Read(TimeSpan window, DateTimeOffset now)
    {
        var (ring, since) = window <= Hour ? (_minutes, _begun) : (_hours, Since);
        var begin = ring.GetWindowStart(window, now);
        return (since > begin ? since : begin, ring.Sum(window, now));
    }
}

/// <summary>The response counts that are preserved across restarts.</summary>
/// <param name="Since">The time at which counting started.</param>
/// <param name="Hours">The counts per hour, oldest first.</param>
public sealed record ResponseHistory(
    DateTimeOffset Since, IReadOnlyList<(DateTimeOffset From, ResponseCounts Counts)> Hours);
