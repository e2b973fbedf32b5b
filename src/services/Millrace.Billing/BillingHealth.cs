namespace Millrace.Billing;

/// <summary>Readiness state of the <c>bill</c> role.</summary>
public sealed class BillingHealth
{
    private volatile string? _unready = "The first run to finalize hourly usage has not finished yet.";

    /// <summary>
    /// The reason why the billing service is not ready, or null if the last attempt to finalize hourly usage succeeded.
    /// Hours that are still waiting for usage data do not affect readiness.
    /// </summary>
    public string? Unready
    {
        get => _unready;
        internal set => _unready = value;
    }
}
