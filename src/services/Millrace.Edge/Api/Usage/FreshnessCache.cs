using Microsoft.Extensions.Options;
using Millrace.Core.Usage;

namespace Millrace.Edge.Api.Usage;

/// <summary>
/// Caches, for a few seconds, the time up to which the usage ledger is complete (its freshness). Freshness is read
/// before the usage totals, so the totals are at least as complete as reported.
/// </summary>
internal sealed class FreshnessCache(
    IUsageLedger ledger, IOptions<UsageOptions> options, TimeProvider time) : IDisposable
{
    /// <summary>Runs of a usage recorder (epochs) that ended longer ago than this are ignored.</summary>
    private static readonly TimeSpan EndedEpochLookback = TimeSpan.FromHours(1);

    private readonly SemaphoreSlim _reading = new(1);
    private UsageFreshness? _last;
    private long _readAt;

    /// <summary>Returns the cached freshness, or reads it from the ledger if the cached value has expired.</summary>
    /// <exception cref="UsageLedgerException">The ledger could not be read.</exception>
    public async Task<UsageFreshness> ReadAsync(CancellationToken cancellationToken)
    {
        await _reading.WaitAsync(cancellationToken);
        try
        {
            if (_last is { } last && time.GetElapsedTime(_readAt) < options.Value.FreshnessAge) return last;
            var (began, now) = (time.GetTimestamp(), time.GetUtcNow());
            var epochs = await ledger.ListEpochsAsync(now - EndedEpochLookback, cancellationToken).ToListAsync(
                cancellationToken);
            (_last, _readAt) = (UsageFreshness.Compute(epochs, now), began);
            return _last;
        }
        finally
        {
            _reading.Release();
        }
    }

    public void Dispose() => _reading.Dispose();
}
