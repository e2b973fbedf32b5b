using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>
/// Keeps pictures that were made on the edge's own disk, to be answered again without place or kernel, and finds those
/// that other edges share. Whatever is wrong with the disk, a picture is made as if there were no cache: reads are
/// waited for shortly, writes never. What is there outlives the process, however it ends. Safe for any number of
/// threads.
/// </summary>
internal sealed partial class ImageCache : IDisposable
{
    private const int Readers = 4;
    private const int ReadsMax = 256;
    private const int OffersMax = 64;

    // Purges stand behind offers, and find room when these do not.
    private const int WritesMax = 2 * OffersMax;

    // Answers to slow clients hold what was read, and offers what was made.
    private const long ReadBytesMax = 256L << 20;
    private const long OfferedBytesMax = 64L << 20;

    // One picture takes no more than this part of all room.
    private const int LargestPart = 16;

    private readonly ImageCacheOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger<ImageCache> _log;
    private readonly CacheIndex _index;
    private readonly MemoryImageCache _memory;
    private readonly PendingCacheWrites _pending = new();
    private readonly CacheDirectory _directory;
    private readonly DiskQueue _reads;
    private readonly DiskQueue _writes;
    private readonly DiskBackoff _readBackoff;
    private readonly DiskBackoff _writeBackoff;
    private readonly ByteBudget _read = new(ReadBytesMax);
    private readonly ByteBudget _offered = new(OfferedBytesMax);
    private readonly SharedImageCache? _shared;
    private int _purges;

    public ImageCache(
        IOptions<ImageCacheOptions> options, IMeterFactory meters, TimeProvider time, ILogger<ImageCache> log,
        SharedImageCache? shared = null)
    {
        (_options, _time, _log, _shared) = (options.Value, time, log, shared);
        _index = new CacheIndex(_options.IsOn ? _options.BytesMax : 0);
        _memory = new MemoryImageCache(_options.MemoryBytesMax);
        _directory = new CacheDirectory(_options, _index, time);
        (_readBackoff, _writeBackoff) = (new DiskBackoff(failuresMax: 3, time), new DiskBackoff(failuresMax: 1, time));
        _reads = new DiskQueue("image cache, reads", _options.IsOn ? Readers : 0);
        _writes = new DiskQueue("image cache, writes", _options.IsOn ? 1 : 0);
        _writes.TryAdd(() => TryModifyDisk(_directory.CleanUp), WritesMax);
        meters.Create("Millrace.Edge").CreateObservableUpDownCounter(
            "millrace.pictures.cache.size", () => _index.Bytes, "By", "Total size of the images in the disk cache.");
    }

    /// <summary>
    /// How often something was purged: a picture whose source was looked at before the last time is not kept.
    /// </summary>
    public int Purges => Volatile.Read(ref _purges);

    /// <summary>
    /// The picture that was made last for a key, from whatever its source was then; null: there is none, or the disk
    /// is too slow. The receiver disposes it.
    /// </summary>
    public async Task<CacheEntry?> FindAsync(ImageKey key)
    {
        var purges = Purges;
        if ((FindInMemory(key) ?? await FindOnDiskAsync(key)) is { } here) return here;
        if (_shared is null || await _shared.FindAsync(key) is not { } found) return null;
        Store(key, found, purges);
        return found;
    }

    /// <summary>As <see cref="FindAsync"/>, of those that need not be read from anywhere.</summary>
    public CacheEntry? FindInMemory(ImageKey key)
    {
        var hash = CacheFileInfo.HashKey(key);
        return _pending.Find(hash) ?? (_index.TryFind(hash, out var stored) ? _memory.Find(stored) : null);
    }

    private async Task<CacheEntry?> FindOnDiskAsync(ImageKey key)
    {
        if (!_options.IsOn || _readBackoff.IsActive || !_index.TryFind(CacheFileInfo.HashKey(key), out var stored))
            return null;
        var found = new TaskCompletionSource<CacheEntry?>(TaskCreationOptions.RunContinuationsAsynchronously);
        var isBegun = _reads.TryAdd(
            () =>
            {
                var picture = ReadLatest(stored);
                if (!found.TrySetResult(picture)) picture?.Dispose();
            },
            ReadsMax);
        if (!isBegun) return null;
        try
        {
            return await found.Task.WaitAsync(_options.ReadTimeout, _time);
        }
        catch (TimeoutException)
        {
            // Whoever comes second has it: the thread gives it back then.
            return found.TrySetResult(null) ? null : await found.Task;
        }
    }

    /// <summary>Offers a picture that was just made; returns at once.</summary>
    /// <param name="key">What it answers.</param>
    /// <param name="picture">Valid until this returns.</param>
    /// <param name="purges">What <see cref="Purges"/> was before its source was looked at.</param>
    public void Offer(ImageKey key, CacheEntry picture, int purges)
    {
        if (picture.Tags.Count > CacheFileInfo.TagsMax || !CacheFreshness.IsCacheable(picture.Source.Version)) return;
        Store(key, picture, purges);
        _shared?.Offer(key, picture, () => purges != Purges);
    }

    private void Store(ImageKey key, CacheEntry picture, int purges)
    {
        var bytes = picture.Image.Bytes.Length;
        if (!_options.IsOn || _writeBackoff.IsActive || bytes > _options.BytesMax / LargestPart
            || !_offered.TryTake(bytes))
        {
            return;
        }
        var (hash, shared) = (CacheFileInfo.HashKey(key), picture.Share());
        _pending.Add(hash, shared);
        // A purge that came before has not seen it.
        if (purges != Purges) _pending.Remove(hash, shared);
        var isTaken = _writes.TryAdd(
            () =>
            {
                try
                {
                    if (purges == Purges) TryModifyDisk(() => _directory.Write(key, shared));
                }
                finally
                {
                    End();
                }
            },
            OffersMax);
        if (!isTaken) End();

        void End()
        {
            _pending.Remove(hash, shared);
            shared.Dispose();
            _offered.Release(bytes);
        }
    }

    /// <summary>Waits until what was offered is found, or the disk is too slow for that.</summary>
    public async Task FlushAsync()
    {
        var settled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (!_options.IsOn || !_writes.TryAdd(settled.SetResult, WritesMax)) return;
        try
        {
            await settled.Task.WaitAsync(DiskBackoff.Length, _time);
        }
        catch (TimeoutException)
        {
            // Whoever asks then finds the old one, and begins again.
        }
    }

    /// <summary>Deletes pictures of a tenant, and keeps none that are being made of what sources were before.</summary>
    /// <param name="tenant">Whose.</param>
    /// <param name="source">Only those of this source; null: of all.</param>
    /// <param name="tag">Only those with this tag; null: all.</param>
    /// <returns>
    /// How many, on the disk and of the shared ones; null: they cannot all be deleted now, and may come back.
    /// </returns>
    public async Task<int?> PurgeAsync(string tenant, string? source, string? tag)
    {
        Interlocked.Increment(ref _purges);
        _pending.Clear();
        var here = await PurgeDiskAsync(tenant, source, tag);
        return here + (_shared is null ? 0 : await _shared.PurgeAsync(tenant, source, tag));
    }

    private async Task<int?> PurgeDiskAsync(string tenant, string? source, string? tag)
    {
        if (!_options.IsOn) return 0;
        var purged = new TaskCompletionSource<int?>(TaskCreationOptions.RunContinuationsAsynchronously);
        var isBegun = _writes.TryAdd(
            () =>
            {
                var count = 0;
                var isDone = TryModifyDisk(() => count = _directory.Purge(tenant, source, tag));
                purged.SetResult(isDone ? count : null);
            },
            WritesMax);
        if (!isBegun) return null;
        try
        {
            return await purged.Task.WaitAsync(DiskBackoff.Length, _time);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    public void Dispose()
    {
        _reads.Dispose();
        _writes.Dispose();
    }

    private CacheEntry? ReadLatest(CacheFileInfo stored)
    {
        var picture = Read(stored);
        // A newer one may have taken its place since it was found.
        while (picture is null && _index.TryFind(stored.Key, out var latest) && latest != stored)
            picture = Read(stored = latest);
        return picture;
    }

    private CacheEntry? Read(CacheFileInfo stored)
    {
        if (!_read.TryTake(stored.Bytes)) return null;
        CacheEntry? picture = null;
        try
        {
            var began = _time.GetTimestamp();
            picture = _directory.Read(stored, () => _read.Release(stored.Bytes));
            _memory.Store(stored, picture);
            if (_time.GetElapsedTime(began) < _options.ReadTimeout) _readBackoff.RecordSuccess();
            else if (_readBackoff.RecordFailure()) LogSlow(_options.Folder, DiskBackoff.Length);
        }
        catch (FileNotFoundException) when (!_index.TryFind(stored.Key, out var latest) || latest != stored)
        {
            // It was replaced or purged meanwhile.
        }
        catch (Exception exception)
            when (exception is InvalidDataException or FileNotFoundException or NotSupportedException)
        {
            // It is gone, damaged, or no file.
            LogDamaged(stored.Path, exception.Message);
            Evict(stored);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            if (_readBackoff.RecordFailure()) LogUnreadable(_options.Folder, DiskBackoff.Length, exception);
        }
        finally
        {
            if (picture is null) _read.Release(stored.Bytes);
        }
        return picture;
    }

    private void Evict(CacheFileInfo stored)
    {
        _index.Remove(stored);
        _writes.TryAdd(() => TryModifyDisk(_directory.CleanUp), WritesMax);
    }

    // On the one thread that changes the folder.
    private bool TryModifyDisk(Action change)
    {
        try
        {
            change();
            if (_writeBackoff.RecordSuccess()) LogWritable(_options.Folder);
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            if (_writeBackoff.RecordFailure()) LogUnwritable(_options.Folder, DiskBackoff.Length, exception);
            return false;
        }
    }

    [LoggerMessage(3101, LogLevel.Warning, "Deleting the invalid cache file {Name}: {Reason}")]
    private partial void LogDamaged(string name, string reason);

    [LoggerMessage(3102, LogLevel.Warning,
        "Cannot read the image cache in {Folder}. Bypassing the cache and retrying every {Rest}")]
    private partial void LogUnreadable(string folder, TimeSpan rest, Exception exception);

    [LoggerMessage(3103, LogLevel.Warning,
        "Reads from the image cache in {Folder} are too slow. Bypassing the cache and retrying every "
        + "{Rest}")]
    private partial void LogSlow(string folder, TimeSpan rest);

    [LoggerMessage(3104, LogLevel.Warning,
        "Cannot write to the image cache in {Folder}. Existing entries are still served; retrying every {Rest}")]
    private partial void LogUnwritable(string folder, TimeSpan rest, Exception exception);

    [LoggerMessage(3105, LogLevel.Information, "The image cache in {Folder} is writable again")]
    private partial void LogWritable(string folder);
}
