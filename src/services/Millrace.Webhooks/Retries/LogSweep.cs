using Microsoft.Extensions.Options;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Webhooks;

namespace Millrace.Webhooks.Retries;

/// <summary>
/// Deletes deliveries that have stood in the log for long; goes on where it ended. Not safe for threads.
/// </summary>
internal sealed class LogSweep(IObjectStore store, IOptions<SenderOptions> options, TimeProvider time)
{
    private const int CallsMax = 16;

    private readonly SweepWalk _deliveries = new(store, WebhookKeys.Deliveries);
    private readonly SweepLimits _limits = new(options.Value.SweepMax, CallsMax);

    /// <summary>Looks at as many old deliveries as a sweep may.</summary>
    /// <returns>Whether there are more.</returns>
    /// <exception cref="IOException">The store cannot.</exception>
    public async Task<bool> SweepAsync(CancellationToken cancellationToken) =>
        !await _deliveries.DeleteAsync(time.GetUtcNow() - options.Value.LogKeep, _limits, cancellationToken);
}
