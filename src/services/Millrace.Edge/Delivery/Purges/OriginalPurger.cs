using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Millrace.Core.Identity;
using Millrace.Core.Originals;
using Millrace.Edge.Delivery.Cache;

namespace Millrace.Edge.Delivery.Purges;

/// <summary>
/// Deletes the cached images of replaced and deleted originals, in all regions. Their cache keys contain the outdated
/// version, so they are not served in the meantime, and a lost purge only leaves them to be evicted. Thread-safe.
/// </summary>
/// <param name="feed">The management service, or null in open mode, where only this edge's cache is purged.</param>
internal sealed partial class OriginalPurger(
    ImageCache cache, TimeProvider time, ILogger<OriginalPurger> log, IOriginalsFeed? feed = null,
    IdentityReader? reader = null) : BackgroundService
{
    private const int PendingMax = 10_000;
    private const int AttemptsMax = 60;
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);

    private readonly Channel<(string Tenant, StoredOriginal Outdated)> _pending =
        Channel.CreateBounded<(string, StoredOriginal)>(PendingMax);

    public void Add(string tenant, StoredOriginal outdated)
    {
        if (!_pending.Writer.TryWrite((tenant, outdated))) LogDropped(tenant, "Too many purges are waiting.");
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await foreach (var (tenant, outdated) in _pending.Reader.ReadAllAsync(stoppingToken))
        {
            var failure = await TryPurgeAsync(tenant, outdated, stoppingToken);
            for (var attempt = 1; failure is not null && attempt < AttemptsMax; attempt++)
            {
                await Task.Delay(RetryDelay, time, stoppingToken);
                failure = await TryPurgeAsync(tenant, outdated, stoppingToken);
            }
            if (failure is not null) LogDropped(tenant, failure);
        }
    }

    // Returns the reason for a failure, or null on success.
    private async Task<string?> TryPurgeAsync(string tenant, StoredOriginal outdated, CancellationToken stopping)
    {
        if (feed is null || reader is null)
        {
            var purged = await cache.PurgeAsync(tenant, outdated.Source, outdated.CacheTag);
            return purged is null ? "The cache cannot delete files." : null;
        }
        try
        {
            await feed.PurgeAsync(reader, tenant, outdated.Source, outdated.CacheTag, stopping);
            return null;
        }
        catch (IdentityFeedException exception)
        {
            return exception.Message;
        }
    }

    [LoggerMessage(3161, LogLevel.Warning,
        "The cached images of an outdated original of tenant {Tenant} were not purged. They are not served, but "
        + "remain in the caches until they are evicted. {Reason}")]
    private partial void LogDropped(string tenant, string reason);
}
