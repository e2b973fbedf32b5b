using Millrace.Core.Objects;

namespace Millrace.Originals;

/// <summary>
/// A limit on a tenant's garbage: the files that have left the trash or bypassed it, and outdated parts of the index.
/// </summary>
/// <param name="BytesMax">The limit, or null for the store's default. A tenant's stored bytes raise it.</param>
/// <param name="Grace">The time for which readers can still use an outdated commit.</param>
public sealed record GarbageLimit(long? BytesMax, TimeSpan Grace)
{
    internal const long BytesDefault = 32L << 20;

    private const long LowSpaceBytes = 64L << 20;

    internal static bool IsLowOnSpace(IObjectStore store) => store.FreeBytes < LowSpaceBytes;
}

/// <summary>Deletes garbage ahead of the sweep, so that one tenant cannot fill the store. Thread-safe.</summary>
internal sealed class GarbageLimiter(IObjectStore store, CommitLog log, OriginalSweep sweep, TimeProvider time)
{
    // Small steps spread the work over many uploads.
    private const int CommitsPerStep = 16;
    private const int StepsMax = 64;

    private static readonly TimeSpan ClockSkewMax = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<(string Tenant, string Path), long> _uploading = [];
    private readonly Dictionary<string, Task<int>> _steps = new(StringComparer.Ordinal);

    public bool IsLowOnSpace => GarbageLimit.IsLowOnSpace(store);

    /// <summary>Changes the size of the uploads in flight for a path, and returns its previous value.</summary>
    public long AddUploading(string tenant, string path, long bytes)
    {
        lock (_lock)
        {
            _uploading.Remove((tenant, path), out var before);
            if (before + bytes > 0) _uploading[(tenant, path)] = before + bytes;
            return before;
        }
    }

    /// <summary>Deletes garbage until the rest is within the limit. Returns false if too much is in use.</summary>
    /// <param name="uploading">The size of the uploads in flight that will become garbage.</param>
    public async Task<bool> TryMakeRoomAsync(string tenant, IndexCommit latest, long uploading, GarbageLimit limit)
    {
        if (limit.BytesMax is null && store.FreeBytes is null) return true;
        if (IsLowOnSpace) await ReleaseAllAsync(tenant, limit.Grace);
        var bytesMax = Math.Max(limit.BytesMax ?? GarbageLimit.BytesDefault, latest.Bytes);
        var required = latest.GarbageBytes + uploading - bytesMax;
        if (required <= 0 || await TryCollectAsync(tenant, required, limit.Grace)) return true;

        // A commit that is dated in the future can be collected only after another write.
        return latest.At > time.GetUtcNow() + ClockSkewMax;
    }

    /// <summary>Deletes a tenant's garbage and returns its space to the disk.</summary>
    /// <param name="grace">The minimum age of the garbage, or null to include the latest commit.</param>
    public async Task ReleaseAllAsync(string tenant, TimeSpan? grace)
    {
        if (await CollectAsync(tenant, grace, int.MaxValue) > 0) await store.CompactAsync(CancellationToken.None);
    }

    private async Task<bool> TryCollectAsync(string tenant, long required, TimeSpan grace)
    {
        for (var step = 0; step < StepsMax; step++)
        {
            if (await log.ReadCollectedBytesAsync(tenant, CancellationToken.None) >= required) return true;
            if (await JoinStepAsync(tenant, grace) == 0) break;
        }
        return await log.ReadCollectedBytesAsync(tenant, CancellationToken.None) >= required;
    }

    // Concurrent uploads share a step, because they would all delete the same objects.
    private Task<int> JoinStepAsync(string tenant, TimeSpan grace)
    {
        lock (_lock)
        {
            if (!_steps.TryGetValue(tenant, out var step))
                _steps[tenant] = step = Task.Run(() => RunStepAsync(tenant, grace));
            return step;
        }
    }

    private async Task<int> RunStepAsync(string tenant, TimeSpan grace)
    {
        try
        {
            return await CollectAsync(tenant, grace, CommitsPerStep);
        }
        finally
        {
            lock (_lock) _ = _steps.Remove(tenant);
        }
    }

    private async Task<int> CollectAsync(string tenant, TimeSpan? grace, int commitsMax)
    {
        var now = await sweep.ReadClockAsync(CancellationToken.None);
        var before = now - grace ?? DateTimeOffset.MaxValue;
        return await sweep.CollectCommitsAsync(tenant, before, now, commitsMax, CancellationToken.None);
    }
}
