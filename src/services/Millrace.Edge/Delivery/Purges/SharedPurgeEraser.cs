using System.Diagnostics.CodeAnalysis;
using System.Text;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Objects;
using Millrace.Core.Purges;
using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Delivery.PurgeState;

namespace Millrace.Edge.Delivery.Purges;

/// <summary>
/// Deletes purged images from the object store. Edges already ignore those entries (see <see cref="PurgeHistory"/>),
/// so this work is not urgent. The store records how far the region has come, so a new or returning edge does not
/// repeat the deletions. Concurrent runs on several edges are harmless.
/// </summary>
internal sealed partial class SharedPurgeEraser(
    PurgeReader feed, ImageCache cache, SharedImageCache shared, IOptions<ImageCacheOptions> options,
    TimeProvider time, ILogger<SharedPurgeEraser> log, IObjectStore? store = null) : BackgroundService
{
    public static readonly ObjectKey PositionKey = ObjectKey.Parse("picture-purges/position");

    private const int PositionBytesMax = 32;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan StoreTimeout = TimeSpan.FromSeconds(30);

    private long _erased = -1;
    private bool _isFailing;

    /// <summary>Deletes the images of the purges that the region has not processed yet.</summary>
    /// <exception cref="IOException">The object store failed.</exception>
    public async Task EraseAsync(CancellationToken cancellationToken)
    {
        while (Volatile.Read(ref _erased) < cache.History.Position)
        {
            if (await ReadPositionAsync(cancellationToken) is not { } position)
            {
                // The shared cache is new. Any older entries expire without ever being served.
                await WritePositionAsync(cache.History.Position, cancellationToken);
                return;
            }
            _erased = position;
            var page = await feed.ReadAsync(position, TimeSpan.Zero, cancellationToken);
            await EraseAsync(page.Purges, cancellationToken);
            if (!page.HasMore) return;
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "Background loop: the next round retries.")]
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!feed.IsOn || !shared.IsOn) return;
        using var timer = new PeriodicTimer(Interval, time);
        do
        {
            try
            {
                await EraseAsync(stoppingToken);
                _isFailing = false;
            }
            catch (Exception exception) when (!stoppingToken.IsCancellationRequested)
            {
                if (!_isFailing) LogFailed(exception.Message);
                _isFailing = true;
            }
        }
        while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    // A purge of all tenants is left to the expiry of the entries.
    private async Task EraseAsync(IReadOnlyList<CachePurge> purges, CancellationToken cancellationToken)
    {
        var (expired, done) = (time.GetUtcNow() - options.Value.SharedKeep, 0L);
        try
        {
            foreach (var purge in purges)
            {
                if (purge.Scope is { } scope && purge.At >= expired)
                    await shared.EraseAsync(PurgeFilter.From(scope), purge.At, cancellationToken);
                done = purge.Position;
            }
        }
        finally
        {
            if (done > 0) await WritePositionAsync(done, cancellationToken);
        }
    }

    private async Task<long?> ReadPositionAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(StoreTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        await using var found = await store!.GetAsync(PositionKey, null, linked.Token);
        if (found is null || found.Head.Length > PositionBytesMax) return null;
        var bytes = new byte[found.Head.Length];
        await found.Content.ReadExactlyAsync(bytes, linked.Token);
        return PurgePositionFile.Parse(Encoding.ASCII.GetString(bytes));
    }

    private async Task WritePositionAsync(long position, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(StoreTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        var bytes = Encoding.ASCII.GetBytes(PurgePositionFile.Format(position));
        await store!.PutAsync(PositionKey, bytes, PutMode.Replace, linked.Token);
        _erased = position;
    }

    [LoggerMessage(3134, LogLevel.Warning,
        "Cannot delete purged images from the object store. They are not served; retrying. {Reason}")]
    private partial void LogFailed(string reason);
}
