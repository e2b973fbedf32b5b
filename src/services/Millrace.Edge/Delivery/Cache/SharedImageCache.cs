using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Retries;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>
/// The second level of the pictures that are kept: in the object store, for all edges of a region, as long as the
/// settings say. What the store does not do in time is not waited for: the picture is made. Every edge deletes what is
/// old, at times of chance. Safe for any number of threads.
/// </summary>
internal sealed partial class SharedImageCache : BackgroundService
{
    private const int OffersMax = 64;
    private const int CallsMax = 4;

    // Larger ones are made again; what is read and offered is held in memory.
    private const int BytesMax = 8 << 20;
    private const long HeldBytesMax = 128L << 20;

    // About what a conversion takes.
    private static readonly TimeSpan FindTimeout = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PurgeTimeout = TimeSpan.FromMinutes(1);
    private static readonly SweepLimits Swept = new(ObjectsMax: 10_000, CallsMax);

    private readonly Channel<Offered> _offered = Channel.CreateBounded<Offered>(OffersMax);
    private readonly ByteBudget _held = new(HeldBytesMax);
    private readonly TimeSpan _retention;
    private readonly TimeProvider _time;
    private readonly ILogger<SharedImageCache> _log;
    private readonly IObjectStore? _store;
    private readonly DiskBackoff _backoff;
    private readonly Jitter _jitter;
    private long _purgedAt;
    private volatile bool _wasPurged;

    public SharedImageCache(
        IOptions<ImageCacheOptions> options, TimeProvider time, ILogger<SharedImageCache> log,
        IObjectStore? store = null)
    {
        (_retention, _time, _log) = (options.Value.SharedKeep, time, log);
        _store = _retention > TimeSpan.Zero ? store : null;
        _backoff = new DiskBackoff(failuresMax: 3, time);
        _jitter = new Jitter(new Random(Guid.CreateVersion7(time.GetUtcNow()).GetHashCode()));
    }

    // Others are purged in a moment: until then theirs may be what was purged here.
    private bool IsPurging => _wasPurged && _time.GetElapsedTime(Volatile.Read(ref _purgedAt)) < DiskBackoff.Length;

    /// <summary>As <see cref="ImageCache.FindAsync"/>, of any edge.</summary>
    public async Task<CacheEntry?> FindAsync(ImageKey key)
    {
        if (_store is null || _backoff.IsActive || IsPurging) return null;
        using var timeout = new CancellationTokenSource(FindTimeout, _time);
        try
        {
            await using var found = await _store.GetAsync(SharedCacheKeys.GetImageKey(key), null, timeout.Token);
            _backoff.RecordSuccess();
            return found is null || found.Head.Length > BytesMax
                || found.Head.ModifiedAt < _time.GetUtcNow() - _retention
                ? null
                : await ReadAsync(found, CacheFileInfo.HashKey(key), timeout.Token);
        }
        catch (InvalidDataException exception)
        {
            // Damaged, or of another release: the next that is made replaces it.
            LogDamaged(exception.Message);
            return null;
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            if (_backoff.RecordFailure()) LogAway(DiskBackoff.Length, exception);
            return null;
        }
    }

    /// <summary>Offers a picture that was just made; returns at once.</summary>
    /// <param name="key">What it answers.</param>
    /// <param name="picture">Valid until this returns.</param>
    /// <param name="isPurged">Whether something was purged since its source was looked at.</param>
    public void Offer(ImageKey key, CacheEntry picture, Func<bool> isPurged)
    {
        var bytes = picture.Image.Bytes.Length;
        if (_store is null || _backoff.IsActive || bytes > BytesMax || !_held.TryTake(bytes)) return;
        var offered = new Offered(key, picture.Share(), isPurged);
        if (!_offered.Writer.TryWrite(offered)) End(offered);
    }

    /// <summary>As <see cref="ImageCache.PurgeAsync"/>.</summary>
    public async Task<int?> PurgeAsync(string tenant, string? source, string? tag)
    {
        if (_store is not { } store) return 0;
        Volatile.Write(ref _purgedAt, _time.GetTimestamp());
        _wasPurged = true;
        var count = 0;
        using var timeout = new CancellationTokenSource(PurgeTimeout, _time);
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = CallsMax, CancellationToken = timeout.Token };
        try
        {
            await Parallel.ForEachAsync(
                store.ListAsync(SharedCacheKeys.GetPrefix(tenant, source, tag), null, timeout.Token), parallel,
                async (head, cancelled) =>
                {
                    if (SharedCacheKeys.GetImageKeyForTag(head.Key) is { } picture)
                        await store.DeleteAsync(picture, cancelled);
                    await store.DeleteAsync(head.Key, cancelled);
                    Interlocked.Increment(ref count);
                });
            return count;
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            LogUnpurged(exception);
            return null;
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (_store is null) return;
        try
        {
            await Task.WhenAll(StoreAsync(_store, stoppingToken), SweepAsync(_store, stoppingToken));
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // What was offered and not stored is made again.
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "Background loop: one failure must not stop other writes.")]
    private Task StoreAsync(IObjectStore store, CancellationToken stopping)
    {
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = CallsMax, CancellationToken = stopping };
        return Parallel.ForEachAsync(_offered.Reader.ReadAllAsync(stopping), parallel, async (offered, cancelled) =>
        {
            try
            {
                if (!offered.IsPurged()) await StoreAsync(store, offered, cancelled);
                _backoff.RecordSuccess();
            }
            catch (Exception exception) when (!stopping.IsCancellationRequested)
            {
                if (_backoff.RecordFailure()) LogAway(DiskBackoff.Length, exception);
            }
            finally
            {
                End(offered);
            }
        });
    }

    private static async Task StoreAsync(IObjectStore store, Offered offered, CancellationToken cancellationToken)
    {
        var (key, picture) = (offered.Key, offered.Picture);
        // Before the picture: there is none that its tags do not find.
        foreach (var tag in SharedCacheKeys.GetTagKeys(key, picture.Tags))
            await store.PutAsync(tag, ReadOnlyMemory<byte>.Empty, PutMode.Replace, cancellationToken);
        byte[] file = [.. CacheFile.SerializeHeader(CacheFileInfo.HashKey(key), picture), .. picture.Image.Bytes.Span];
        await store.PutAsync(SharedCacheKeys.GetImageKey(key), file, PutMode.Replace, cancellationToken);
        if (offered.IsPurged()) await store.DeleteAsync(SharedCacheKeys.GetImageKey(key), cancellationToken);
    }

    [SuppressMessage("Design", "CA1031", Justification = "Background loop: the next cleanup retries.")]
    private async Task SweepAsync(IObjectStore store, CancellationToken stopping)
    {
        while (true)
        {
            // Their keys do not tell their age, so that all are listed each time.
            await Task.Delay(_jitter.Around(_retention / 24), _time, stopping);
            try
            {
                foreach (var folder in SharedCacheKeys.Prefixes) await SweepAsync(store, folder, stopping);
            }
            catch (Exception exception) when (!stopping.IsCancellationRequested)
            {
                LogUnswept(exception);
            }
        }
    }

    private async Task SweepAsync(IObjectStore store, string folder, CancellationToken stopping)
    {
        ObjectKey? done = null;
        do
        {
            done = await store.DeleteAsync(
                folder, done, head => head.ModifiedAt < _time.GetUtcNow() - _retention, Swept, stopping);
        }
        while (done is not null);
    }

    private async Task<CacheEntry?> ReadAsync(StoredObject found, UInt128 key, CancellationToken cancellationToken)
    {
        var length = (int)found.Head.Length;
        if (!_held.TryTake(length)) return null;
        CacheEntry? picture = null;
        try
        {
            var file = new byte[length];
            await found.Content.ReadExactlyAsync(file, cancellationToken);
            return picture = CacheFile.Read(file, key, () => _held.Release(length));
        }
        finally
        {
            if (picture is null) _held.Release(length);
        }
    }

    private void End(Offered offered)
    {
        _held.Release(offered.Picture.Image.Bytes.Length);
        offered.Picture.Dispose();
    }

    private sealed record Offered(ImageKey Key, CacheEntry Picture, Func<bool> IsPurged);

    [LoggerMessage(3108, LogLevel.Warning, "Ignoring an invalid entry in the shared image cache: {Reason}")]
    private partial void LogDamaged(string reason);

    [LoggerMessage(3109, LogLevel.Warning,
        "The shared image cache failed or timed out. Bypassing the cache and retrying every {Rest}")]
    private partial void LogAway(TimeSpan rest, Exception exception);

    [LoggerMessage(3110, LogLevel.Warning, "Could not purge all matching entries from the shared image cache")]
    private partial void LogUnpurged(Exception exception);

    [LoggerMessage(3111, LogLevel.Warning,
        "Cleanup of expired entries in the shared image cache failed; the next cleanup will start from the beginning")]
    private partial void LogUnswept(Exception exception);
}
