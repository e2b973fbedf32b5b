namespace Millrace.Victim.Caches;

/// <summary>The system clock, with a timestamp that can be advanced on demand.</summary>
internal sealed class SteppedTime : TimeProvider
{
    private long _ahead;

    public override long GetTimestamp() => base.GetTimestamp() + Volatile.Read(ref _ahead);

    public void Step(TimeSpan by) => Interlocked.Add(ref _ahead, (long)(by.TotalSeconds * TimestampFrequency));
}
