namespace Millrace.Ledger;

/// <summary>Readiness state of the usage ledger.</summary>
public sealed class LedgerHealth
{
    private volatile string? _unready;

    /// <summary>The reason why the ledger is unavailable, or null if it is ready.</summary>
    public string? Unready
    {
        get => _unready;
        internal set => _unready = value;
    }
}
