namespace Millrace.Core.Poison;

/// <summary>Extension methods that add strikes and releases to a poison ledger.</summary>
public static class PoisonLedgerExtensions
{
    /// <summary>
    /// Records a strike. See <see cref="IPoisonLedger.AddAsync"/> for the return value and cancellation behavior.
    /// </summary>
    public static Task<PoisonVerdict> AddStrikeAsync(
        this IPoisonLedger ledger, Strike strike, CancellationToken cancellationToken) =>
        ledger.AddAsync(new PoisonEvent.Struck(strike), cancellationToken);

    /// <summary>
    /// Clears the strikes against a fingerprint at an operator's request, and waits until the release is stored.
    /// </summary>
    /// <param name="operatorName">The operator's name, which is stored with the event.</param>
    /// <param name="cancellationToken">Cancels the wait. The release may still be stored.</param>
    /// <returns>False if the fingerprint has no active strikes.</returns>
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
