namespace Millrace.Core.Availability;

/// <summary>
/// Counts the responses of one service in this process. Time is measured with a monotonic clock from the wall-clock
/// time at construction, so later changes to the system clock have no effect. Thread-safe.
/// </summary>
public sealed class AnswerTally
{
    private readonly Lock _lock = new();
    private readonly TimeProvider _time;
    private readonly DateTimeOffset _begun;
    private readonly long _begunAt;
    private readonly AnswerWindows _windows;

    public AnswerTally(TimeProvider time)
    {
        _time = time;
        (_begun, _begunAt) = (time.GetUtcNow(), time.GetTimestamp());
        _windows = new AnswerWindows(_begun);
    }

    private DateTimeOffset Now => _begun + _time.GetElapsedTime(_begunAt);

    /// <summary>Counts a response at the current time.</summary>
    public void Count(AnswerKind kind)
    {
        lock (_lock) _windows.Add(Now, kind);
    }

    /// <summary>Returns the current counts of each window in <see cref="AnswerWindows.All"/>.</summary>
    public IReadOnlyList<AnswerReading> Read()
    {
        lock (_lock)
        {
            var now = Now;
            return
            [
                .. AnswerWindows.All.Select(window => (window, Seen: _windows.Read(window.Length, now)))
                    .Select(read => new AnswerReading(
                        read.window.Name, read.Seen.Since, now - read.Seen.Since >= read.window.Length,
                        read.Seen.Counts)),
            ];
        }
    }

    /// <inheritdoc cref="AnswerWindows.Restore"/>
    public bool Restore(AnswerHistory history)
    {
        lock (_lock) return _windows.Restore(history);
    }

    /// <inheritdoc cref="AnswerWindows.Keep"/>
    public AnswerHistory Keep()
    {
        lock (_lock) return _windows.Keep(Now);
    }
}

/// <summary>The response counts of one time window.</summary>
/// <param name="Window">The window name: 5m, 1h or 30d.</param>
/// <param name="Since">The start of the period that the counts cover.</param>
/// <param name="IsWhole">
/// Whether the counts cover the entire window. False if counting started within the window.
/// </param>
public sealed record AnswerReading(string Window, DateTimeOffset Since, bool IsWhole, AnswerCounts Counts);
