namespace Millrace.Billing;

/// <summary>Whether the role does its work.</summary>
public sealed class BillingHealth
{
    private volatile string? _unready = "No round of sealing has ended yet.";

    /// <summary>
    /// Null while the last round could do its work; otherwise why not. Hours that wait are no fault of it.
    /// </summary>
    public string? Unready
    {
        get => _unready;
        internal set => _unready = value;
    }
}
