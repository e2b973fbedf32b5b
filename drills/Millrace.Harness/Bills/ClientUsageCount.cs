namespace Millrace.Harness.Bills;

/// <summary>
/// A tenant's client-side usage count: received results, requests with an unknown result, and results whose usage
/// records may be lost. Thread-safe.
/// </summary>
internal sealed class ClientUsageCount
{
    private readonly Lock _lock = new();
    private BilledUsage _received;
    private BilledUsage _uncertain;
    private BilledUsage _possiblyLost;

    /// <summary>Results that the tenant received.</summary>
    public BilledUsage Received
    {
        get
        {
            lock (_lock) return _received;
        }
    }

    /// <summary>
    /// Requests whose connection broke. Each may or may not be billed, and the size of its result is unknown.
    /// </summary>
    public BilledUsage Uncertain
    {
        get
        {
            lock (_lock) return _uncertain;
        }
    }

    /// <summary>Received results that need not be billed, because their records may have been declared lost.</summary>
    public BilledUsage PossiblyLost
    {
        get
        {
            lock (_lock) return _possiblyLost;
        }
    }

    /// <summary>Counts a received result.</summary>
    public void AddReceived(long bytesIn, long bytesOut)
    {
        lock (_lock) _received += new BilledUsage(1, bytesIn, bytesOut);
    }

    /// <summary>Counts a response that needed no conversion.</summary>
    public void AddCacheHit()
    {
        lock (_lock) _received += new BilledUsage(0, 0, 0, CacheHits: 1);
    }

    /// <summary>Counts a request whose response never arrived completely.</summary>
    public void AddUncertain(long bytesIn)
    {
        lock (_lock) _uncertain += new BilledUsage(1, bytesIn, 0);
    }

    /// <summary>Marks an already counted result as possibly lost.</summary>
    public void AddPossiblyLost(long bytesIn, long bytesOut)
    {
        lock (_lock) _possiblyLost += new BilledUsage(1, bytesIn, bytesOut);
    }

    /// <summary>
    /// Returns whether an invoice matches this count. The match must be exact if nothing is uncertain or lost.
    /// </summary>
    public bool Matches(BilledUsage billed)
    {
        var (given, doubtful, risked) = (Received, Uncertain, PossiblyLost);
        var more = billed - given;
        return IsInRange(more.Results, -risked.Results, doubtful.Results)
            // If the request that started a conversion is interrupted, an identical request is charged for the result.
            && IsInRange(more.CacheHits + Math.Max(more.Results, 0), 0, doubtful.Results)
            && IsInRange(more.BytesIn, -risked.BytesIn, doubtful.BytesIn)
            && IsInRange(more.BytesOut, -risked.BytesOut, doubtful.Results > 0 ? long.MaxValue : 0)
            && (risked.Results > 0 || more.Results > 0 == more.BytesOut > 0);
    }

    /// <inheritdoc/>
    public override string ToString()
    {
        var (given, doubtful, risked) = (Received, Uncertain, PossiblyLost);
        var text = $"received {given}";
        if (doubtful.Results > 0) text += $", uncertain {doubtful}";
        return risked.Results > 0 ? text + $", possibly lost {risked}" : text;
    }

    private static bool IsInRange(long more, long least, long most) => more >= least && more <= most;
}
