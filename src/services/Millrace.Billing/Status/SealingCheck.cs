using Millrace.Billing.Regions;
using Millrace.Core.Objects;
using Millrace.Core.Usage;

namespace Millrace.Billing.Status;

/// <summary>Finds what keeps usage from being sealed, without changing a store.</summary>
/// <param name="regions">The region records, or null without access to management's database.</param>
public sealed class SealingCheck(
    IObjectStore store, IUsageLedger? ledger, IBillingRegions? regions, BillingOptions options, TimeProvider time)
{
    /// <summary>Returns the problems, or null if these stores are not billed or are only a part of what is.</summary>
    /// <exception cref="IOException">A store or the region records could not be read.</exception>
    /// <exception cref="UsageLedgerException">The ledger could not be read.</exception>
    /// <exception cref="InvalidDataException">Stored data is missing or was modified.</exception>
    public async Task<IReadOnlyList<string>?> FindProblemsAsync(CancellationToken cancellationToken)
    {
        if (regions is null && await store.HeadAsync(BillingKeys.Claim, cancellationToken) is not null) return null;
        var isBilled = options.WorkFolder is not null
            || await store.ListAsync(BillingKeys.Seals, null, cancellationToken).AnyAsync(cancellationToken);
        if (!isBilled) return null;
        var reader = StatusReader.CreateReadOnly(store, ledger, regions, options, time);
        return (await reader.ReadAsync(cancellationToken)).Problems;
    }
}
