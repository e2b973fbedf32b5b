using Millrace.Billing.Raw;
using Millrace.Billing.Regions;
using Millrace.Core.Usage;

namespace Millrace.Billing.Sealing;

/// <summary>
/// Writes the final ledger checkpoint of an epoch that an operator has declared lost. The usage API and exports read
/// only the ledger, and would otherwise wait for the epoch forever.
/// </summary>
/// <param name="own">The ledger in billing's settings.</param>
internal sealed class LostEpochCloser(IUsageLedger? own, TimeProvider time)
{
    /// <summary>Ends the epochs that are still open in a ledger although they were declared lost earlier.</summary>
    /// <returns>One message for each epoch that could not be ended.</returns>
    public async Task<IReadOnlyList<string>> CloseRemainingAsync(
        Inventory inventory, CancellationToken cancellationToken)
    {
        var failures = new List<string>();
        foreach (var epoch in inventory.Epochs.Where(epoch => IsAbandonedButOpen(epoch, inventory)))
        {
            if ((await CloseAsync(epoch.Id, inventory, cancellationToken)).Failure is { } failure)
                failures.Add(failure);
        }
        return failures;
    }

    /// <summary>Returns the ledgers in which an epoch may be registered.</summary>
    public List<IUsageLedger> GetLedgers(EpochId id, Inventory inventory) =>
        inventory.Regions.GetLedgers(UsageSource.FromRecorder(id.Recorder), own);

    /// <summary>Ends an epoch at its last checkpoint. A recovered journal can still advance the checkpoint.</summary>
    public async Task<(bool WasOpen, string? Failure)> CloseAsync(
        EpochId id, Inventory inventory, CancellationToken cancellationToken)
    {
        var prefix = UsageSource.FromRecorder(id.Recorder).NamePrefix;
        var wasOpen = false;
        try
        {
            foreach (var ledger in GetLedgers(id, inventory))
            {
                var last = await ledger.ListEpochsAsync(time.GetUtcNow(), cancellationToken).FirstOrDefaultAsync(
                    epoch => new EpochId(prefix + epoch.Recorder, epoch.Epoch) == id, cancellationToken);
                if (last is not { HasEnded: false }) continue;
                await ledger.PutEpochAsync(last with { HasEnded = true }, cancellationToken);
                wasOpen = true;
            }
            return (wasOpen, null);
        }
        catch (UsageLedgerException exception)
        {
            return (wasOpen,
                $"Process run {id} is declared lost, but could not be ended in the usage ledger, so usage reports stay "
                + "incomplete. Check that billing can write to the ledger, and run 'millrace bill declare-lost' again. "
                + exception.Message);
        }
    }

    // A checkpoint that is newer than the declaration shows that the process is still running.
    private static bool IsAbandonedButOpen(EpochStatus epoch, Inventory inventory) =>
        epoch is { IsGivenUp: true, Ledger: { HasEnded: false } checkpoint }
        && inventory.Lost.Any(lost =>
            lost.IsGivenUp && new EpochId(lost.Recorder, lost.Epoch) == epoch.Id && lost.At >= checkpoint.Reaches);
}
