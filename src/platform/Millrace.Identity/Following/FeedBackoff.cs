using Microsoft.Extensions.Options;
using Millrace.Core.Retries;

namespace Millrace.Identity.Following;

/// <summary>
/// Computes the delays after a failed call and between snapshots. Delays double each time. Retries are jittered so that
/// edges do not all reconnect at the same moment when the management service recovers. Not thread-safe.
/// </summary>
internal sealed class FeedBackoff(Jitter jitter, IOptions<IdentityOptions> options, TimeProvider time)
{
    private static readonly TimeSpan FirstWait = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan FirstSnapshotPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SnapshotPauseMax = TimeSpan.FromMinutes(10);

    private int _failures;
    private int _snapshots;
    private TimeSpan _pause;
    private long _snapshotAt;

    /// <summary>Records a failed call and returns the delay before the next attempt.</summary>
    public TimeSpan RecordFailure()
    {
        return jitter.Around(Backoff.ComputeDelay(FirstWait, ++_failures, options.Value.BackoffMax));
    }

    /// <summary>Resets the retry delay after a successful call.</summary>
    public void RecordSuccess() => _failures = 0;

    /// <summary>Checks whether enough time has passed since the last snapshot.</summary>
    public bool IsSnapshotAllowed() => GetSnapshotDelay() <= TimeSpan.Zero;

    /// <summary>Returns the time until the next snapshot is allowed.</summary>
    public TimeSpan GetSnapshotDelay()
    {
        if (_pause == TimeSpan.Zero) return TimeSpan.Zero;
        var left = _pause - time.GetElapsedTime(_snapshotAt);
        return left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }

    /// <summary>
    /// Records a snapshot attempt and doubles the delay before the next one. The delay keeps growing until
    /// <see cref="RecordDigestMatch"/> is called. If a snapshot fails before any table is loaded, use
    /// <see cref="RecordFailure"/> instead.
    /// </summary>
    public void RecordSnapshotAttempt()
    {
        _snapshotAt = time.GetTimestamp();
        _pause = Backoff.ComputeDelay(FirstSnapshotPause, ++_snapshots, SnapshotPauseMax);
    }

    /// <summary>Resets the snapshot delay after the local digest matched the management service's digest.</summary>
    public void RecordDigestMatch() => (_snapshots, _pause) = (0, TimeSpan.Zero);
}
