namespace Millrace.Core.Poison;

/// <summary>Extension methods that record and clear crashes in a poison ledger.</summary>
public static class PoisonLedgerExtensions
{
    /// <summary>
    /// Records a crash. See <see cref="IPoisonLedger.AddAsync"/> for the return value and cancellation behavior.
    /// </summary>
    public static Task<PoisonVerdict> AddStrikeAsync(
        this IPoisonLedger ledger, Strike strike, CancellationToken cancellationToken) =>
        ledger.AddAsync(new PoisonEvent.Struck(strike), cancellationToken);

    /// <summary>Returns whether a tenant has exceeded its crash limit. The empty fingerprint has no strikes.</summary>
    public static bool IsOverBudget(this IPoisonLedger ledger, string tenant, WorkKind? work) =>
        ledger.GetVerdict(default, default, tenant, work) != PoisonVerdict.Clear;

    /// <summary>
    /// Clears the crashes counted against a fingerprint at an operator's request, and waits until the change is stored.
    /// </summary>
    /// <param name="operatorName">The operator's name, which is stored with the event.</param>
    /// <param name="cancellationToken">Cancels the wait. The change may still be stored.</param>
    /// <returns>False if no crashes are currently counted against the fingerprint.</returns>
    public static async Task<bool> ReleaseAsync(
        this IPoisonLedger ledger, Fingerprint fingerprint, string operatorName, DateTimeOffset now,
        CancellationToken cancellationToken)
    {
        if (ledger.List().All(entry => entry.Fingerprint != fingerprint)) return false;
        await ledger.AddAsync(
            new PoisonEvent.Released(Guid.CreateVersion7(now), fingerprint, operatorName, now), cancellationToken);
        return true;
    }
}
