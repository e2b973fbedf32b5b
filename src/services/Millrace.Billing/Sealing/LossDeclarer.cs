using System.Globalization;
using Millrace.Billing.Raw;
using Millrace.Core.Objects;

namespace Millrace.Billing.Sealing;

/// <summary>
/// Stores an operator's declaration that usage records are lost. Only records that are actually missing can be
/// declared.
/// </summary>
internal sealed class LossDeclarer(IObjectStore store, Sealer sealer, TimeProvider time)
{
    private const int DeclarationsMax = 1_000;

    /// <summary>Validates and stores a declaration.</summary>
    /// <returns>The stored declaration, or an error message if it was rejected.</returns>
    /// <exception cref="ObjectStoreException">An object store request failed.</exception>
    /// <exception cref="InvalidDataException">Stored data is missing or malformed.</exception>
    public async Task<(LostRecords? Lost, string? Refusal)> RunAsync(
        LossDeclaration declaration, CancellationToken cancellationToken)
    {
        await sealer.Log.ReadAsync(cancellationToken);
        var inventory = await sealer.Inventory.ReadAsync(cancellationToken);
        var id = new EpochId(declaration.Recorder, declaration.Epoch);
        if (inventory.Epochs.FirstOrDefault(epoch => epoch.Id == id) is not { } epoch)
        {
            return (null,
                $"Recorder {id.Recorder} has no epoch {id.Epoch}. "
                + "Run 'millrace bill status' to list the epochs (process runs).");
        }
        if (epoch.IsGivenUp && declaration.Range is null)
            return (null, $"All missing usage records from process run {id} have already been declared lost.");
        var missing = await sealer.FindMissingAsync(ApplyAbandonment(epoch, declaration), inventory, cancellationToken);
        if (declaration.Range is { } range)
        {
            missing = SequenceRange.Intersect(missing, range);
            if (missing.Count == 0)
                return (null, $"The usage journal for process run {id} has no missing records in the range {range}.");
        }
        var lost = new LostRecords
        {
            Recorder = id.Recorder,
            Epoch = id.Epoch,
            Ranges = missing,
            IsGivenUp = declaration.Range is null,
            Reason = declaration.Reason,
            Operator = declaration.Operator,
            At = time.GetUtcNow(),
        };
        return await StoreAsync(lost, cancellationToken)
            ? (lost, null)
            : (null, $"Records from process run {id} cannot be declared lost more than {DeclarationsMax} times.");
    }

    // If the operator declares that no more records will arrive from a process, records that reached the usage ledger
    // but not the object store also count as lost.
    private static EpochStatus ApplyAbandonment(EpochStatus epoch, LossDeclaration declaration) =>
        declaration.Range is null ? epoch with { IsGivenUp = true } : epoch;

    private async Task<bool> StoreAsync(LostRecords lost, CancellationToken cancellationToken)
    {
        var bytes = SealSerializer.Write(lost);
        for (var number = 1; number <= DeclarationsMax; number++)
        {
            var key = BillingKeys.Loss(lost.Recorder, lost.Epoch, number);
            if (await store.PutAsync(key, bytes, PutMode.Create, cancellationToken) == PutOutcome.Stored) return true;
        }
        return false;
    }
}

/// <summary>An operator's request to declare usage records lost.</summary>
/// <param name="Range">
/// The lost sequence numbers. Null declares all missing records lost and abandons the epoch.
/// </param>
internal sealed record LossDeclaration(
    string Recorder, long Epoch, SequenceRange? Range, string Reason, string Operator)
{
    /// <summary>Parses <c>FROM-TO</c> or a single number. Returns false if the text is not a valid range.</summary>
    public static bool TryParseRange(string text, out SequenceRange range)
    {
        var parts = text.Split('-');
        var isRange = long.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var first)
            & long.TryParse(parts[^1], NumberStyles.None, CultureInfo.InvariantCulture, out var last);
        range = new(first, last);
        return isRange && parts.Length <= 2 && first >= 1 && first <= last;
    }
}
