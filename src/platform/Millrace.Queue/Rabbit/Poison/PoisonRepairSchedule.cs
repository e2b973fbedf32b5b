namespace Millrace.Queue.Rabbit.Poison;

/// <summary>
/// Decides when failures to read the poison ledger stream justify a check for damage. Only time during which the same
/// connections to all nodes stay up counts, because a partition or a restart explains the failures. Not thread-safe.
/// </summary>
/// <param name="repairAfter">The time until the first check, and between checks.</param>
internal sealed class PoisonRepairSchedule(TimeSpan repairAfter, TimeProvider time)
{
    private IReadOnlyList<object> _sessions = [];
    private long _failingSince;

    /// <summary>Starts the wait again, after the stream has been read or checked.</summary>
    public void Reset() => _sessions = [];

    /// <summary>Records a failure and returns whether a check is due.</summary>
    /// <param name="sessions">The sessions with all nodes, or an empty list if any node is unavailable.</param>
    public bool RecordFailure(IReadOnlyList<object> sessions)
    {
        if (sessions.Count > 0 && sessions.SequenceEqual(_sessions))
            return time.GetElapsedTime(_failingSince) >= repairAfter;
        (_sessions, _failingSince) = (sessions, time.GetTimestamp());
        return false;
    }
}
