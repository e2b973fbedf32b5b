namespace Millrace.Region.Bills;

/// <summary>
/// A tenant's client-side usage count: received results, requests with an unknown result, and results whose usage
/// records may be lost. Thread-safe.
/// </summary>
internal sealed class OwnCount
{
    private readonly Lock _lock = new();
    private BilledUse _given;
    private BilledUse _doubtful;
    private BilledUse _risked;

    /// <summary>Results that the tenant received.</summary>
    public BilledUse Given
    {
        get
        {
            lock (_lock) return _given;
        }
    }

    /// <summary>
    /// Requests whose connection broke. Each may or may not be billed, and the size of its result is unknown.
    /// </summary>
    public BilledUse Doubtful
    {
        get
        {
            lock (_lock) return _doubtful;
        }
    }

    /// <summary>Received results that need not be billed, because their records may have been declared lost.</summary>
    public BilledUse Risked
    {
        get
        {
            lock (_lock) return _risked;
        }
    }

    /// <summary>Counts a received result.</summary>
    public void Give(long bytesIn, long bytesOut)
    {
        lock (_lock) _given += new BilledUse(1, bytesIn, bytesOut);
    }

    /// <summary>Counts a request whose response never arrived completely.</summary>
    public void Doubt(long bytesIn)
    {
        lock (_lock) _doubtful += new BilledUse(1, bytesIn, 0);
    }

    /// <summary>Marks an already counted result as possibly lost.</summary>
    public void Risk(long bytesIn, long bytesOut)
    {
        lock (_lock) _risked += new BilledUse(1, bytesIn, bytesOut);
    }

    /// <summary>
    /// Returns whether an invoice matches this count. The match must be exact if nothing is uncertain or lost.
    /// </summary>
    public bool Agrees(BilledUse billed)
    {
        var (given, doubtful, risked) = (Given, Doubtful, Risked);
        var more = billed - given;
        return Lies(more.Results, -risked.Results, doubtful.Results)
            && Lies(more.BytesIn, -risked.BytesIn, doubtful.BytesIn)
            && Lies(more.BytesOut, -risked.BytesOut, doubtful.Results > 0 ? long.MaxValue : 0)
            && (risked.Results > 0 || more.Results > 0 == more.BytesOut > 0);
    }

    /// <inheritdoc/>
    public override string ToString()
    {
        var (given, doubtful, risked) = (Given, Doubtful, Risked);
        var text = $"received {given}";
        if (doubtful.Results > 0) text += $", uncertain {doubtful}";
        return risked.Results > 0 ? text + $", possibly lost {risked}" : text;
    }

    private static bool Lies(long more, long least, long most) => more >= least && more <= most;
}
