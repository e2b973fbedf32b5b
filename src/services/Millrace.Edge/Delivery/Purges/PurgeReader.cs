using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Purges;
using Millrace.Identity.Following;

namespace Millrace.Edge.Delivery.Purges;

/// <summary>Reads the purge feed with a timeout. Thread-safe.</summary>
/// <param name="feed">The feed, or null in open mode, which has no management service.</param>
internal sealed class PurgeReader(
    IOptions<IdentityOptions> options, TimeProvider time, IPurgeFeed? feed = null, IdentityReader? reader = null)
{
    public bool IsOn => feed is not null && reader is not null;

    /// <inheritdoc cref="IPurgeFeed.GetPurgesAsync"/>
    public async Task<PurgePage> ReadAsync(long after, TimeSpan wait, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(wait + options.Value.CallTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await feed!.GetPurgesAsync(reader!, after, wait, linked.Token);
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IdentityFeedException("The request to the management service timed out.", exception);
        }
    }
}
