using Microsoft.Extensions.Options;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Webhooks;

namespace Millrace.Webhooks.Retries;

/// <summary>
/// Deletes expired entries from the delivery log. Each sweep resumes where the previous one stopped. Not thread-safe.
/// </summary>
internal sealed class DeliveryLogSweeper(IObjectStore store, IOptions<SenderOptions> options, TimeProvider time)
{
    private const int CallsMax = 16;

    private readonly SweepCursor _deliveries = new(store, WebhookKeys.Deliveries);
    private readonly SweepCursor _erased = new(store, WebhookKeys.Erased);
    private readonly SweepLimits _limits = new(options.Value.SweepMax, CallsMax);

    /// <summary>Examines up to <see cref="SenderOptions.SweepMax"/> deliveries and deletes the expired ones.</summary>
    /// <returns>True if more deliveries remain to be examined.</returns>
    /// <exception cref="IOException">The object store failed.</exception>
    public async Task<bool> SweepAsync(CancellationToken cancellationToken)
    {
        var before = time.GetUtcNow() - options.Value.LogKeep;
        if (!await _deliveries.DeleteAsync(before, _limits, cancellationToken)) return true;
        return !await _erased.DeleteAsync(before, _limits, cancellationToken);
    }
}
