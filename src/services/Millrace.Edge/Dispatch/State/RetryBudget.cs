namespace Millrace.Edge.Dispatch.State;

/// <summary>
/// Limits retries or hedges to a fraction of the traffic, with a small reserve for bursts. Not thread-safe.
/// </summary>
/// <param name="share">The credit earned per request, from 0 to 1. A value of 0 allows no retries.</param>
/// <param name="max">The maximum balance.</param>
/// <param name="saved">The initial balance.</param>
public sealed class RetryBudget(double share, double max, double saved = 0)
{
    private double _saved = saved;

    public bool HasCredit => share > 0 && _saved >= 1;

    /// <summary>Adds the credit for one request.</summary>
    public void Earn() => _saved = Math.Min(max, _saved + share);

    /// <summary>Deducts one retry. Concurrent retries can leave a debt, which later requests pay off.</summary>
    public void Spend() => _saved--;
}
