namespace Millrace.Core.Availability;

/// <summary>
/// Counts the responses of one service in this process. Time is measured with a monotonic clock from the wall-clock
/// time at construction, so later changes to the system clock have no effect. Thread-safe.
/// </summary>
public sealed class ResponseCounter
{
    private readonly Lock _lock = new();
    private readonly TimeProvider _time;
    private readonly DateTimeOffset _begun;
    private readonly long _begunAt;
    private readonly ResponseWindows _windows;

    public ResponseCounter(TimeProvider time)
    {
        _time = time;
        (_begun, _begunAt) = (time.GetUtcNow(), time.GetTimestamp());
        _windows = new ResponseWindows(_begun);
    }

    private DateTimeOffset Now => _begun + _time.GetElapsedTime(_begunAt);

    /// <summary>Counts a response at the current time.</summary>
    public void Count(ResponseKind kind)
    {
        lock (_lock) _windows.Add(Now, kind);
    }

    /// <summary>Returns the current counts of each window in <see cref="ResponseWindows.All"/>.</summary>
    public IReadOnlyList<ResponseWindowSnapshot> Read()
    {
        lock (_lock)
        {
            var now = Now;
            return
            [
                .. ResponseWindows.All.Select(window => (window, Seen: _windows.Read(window.Length, now)))
                    .Select(read => new ResponseWindowSnapshot(
                        read.window.Name, read.Seen.Since, now - read.Seen.Since >= read.window.Length,
                        read.Seen.Counts)),
            ];
        }
    }

    /// <inheritdoc cref="ResponseWindows.Restore"/>
    public bool Restore(ResponseHistory history)
    {
        lock (_lock) return _windows.Restore(history);
    }

    /// <inheritdoc cref="ResponseWindows.GetHistory"/>
    public ResponseHistory GetHistory()
    {
        lock (_lock) return _windows.GetHistory(Now);
    }
}

/// <summary>The response counts of one time window.</summary>
/// <param name="Window">The window name: 5m, 1h or 30d.</param>
/// <param name="Since">The start of the period that the counts cover.</param>
/// <param name="IsWhole">
/// Whether the counts cover the entire window. False if counting started within the window.
/// </param>
public sealed record ResponseWindowSnapshot(string Window, DateTimeOffset Since, bool IsWhole, ResponseCounts Counts);
