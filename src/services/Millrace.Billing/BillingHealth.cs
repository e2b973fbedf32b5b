namespace Millrace.Billing;

/// <summary>Readiness state of the <c>bill</c> role.</summary>
public sealed class BillingHealth
{
    private volatile string? _unready = "The first run to finalize hourly usage has not finished yet.";
    private volatile bool _isBlocked;

    /// <summary>
    /// The reason why the billing service is not ready, or null if the last attempt to finalize hourly usage succeeded.
    /// Hours that are still waiting for usage data do not affect readiness.
    /// </summary>
    public string? Unready
    {
        get => _unready;
        internal set => _unready = value;
    }

    /// <summary>Whether the last attempt left an hour unsealed that was due.</summary>
    public bool IsBlocked
    {
        get => _isBlocked;
        internal set => _isBlocked = value;
    }
}
