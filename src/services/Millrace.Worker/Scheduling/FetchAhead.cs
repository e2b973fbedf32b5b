namespace Millrace.Worker.Scheduling;

/// <summary>
/// Decides how many tickets a worker leases in addition to one per kernel. Receiving a ticket and fetching its image
/// take a few milliseconds, during which a large worker finishes many short conversions. A fixed number would either
/// leave those kernels idle, or make tickets wait behind long conversions while another worker is idle. Not
/// thread-safe.
/// </summary>
internal sealed class FetchAhead(int kernels, TimeProvider time)
{
    // The time needed to receive a ticket and fetch its image, and thus how long an extra ticket waits at most.
    private static readonly TimeSpan LeadTime = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan AveragingTime = TimeSpan.FromMilliseconds(100);

    private double _recent;
    private long _recordedAt = time.GetTimestamp();

    /// <summary>The limit on <see cref="Count"/>: one, plus two for every four kernels.</summary>
    public int Max { get; } = 1 + (kernels / 4 * 2);

    /// <summary>One more than the number of conversions that are expected to finish within the lead time.</summary>
    public int Count => (int)Math.Min(Max, 1 + (RecentConversions * (LeadTime / AveragingTime)));

    // An exponentially decaying count, which equals the rate times the averaging time.
    private double RecentConversions => _recent * Math.Exp(-(time.GetElapsedTime(_recordedAt) / AveragingTime));

    /// <summary>Records that a conversion has finished.</summary>
    public void RecordConversion() => (_recent, _recordedAt) = (RecentConversions + 1, time.GetTimestamp());
}
