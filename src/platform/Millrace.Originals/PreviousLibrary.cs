using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Millrace.Core.Objects;

namespace Millrace.Originals;

/// <summary>
/// A region's own library after a shared one has replaced it. Its files are served until they have been moved.
/// Methods throw <see cref="ObjectStoreException"/> if a store fails. Thread-safe.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphores never create a wait handle.")]
internal sealed class PreviousLibrary(OriginalLibrary source, OriginalLibrary target)
{
    private const long CacheBytesMax = 8L << 20;
    private const int CacheEntryBytes = 160;
    private const long SmallFileBytes = 4L << 20;
    private const int SmallMovesMax = 16;

    // Only an edge that still lacks the shared bucket can add a file to an empty library.
    private static readonly TimeSpan EmptinessAgeMax = TimeSpan.FromSeconds(10);

    private readonly OriginalTransfer _transfer = new(source, target);
    private readonly TransferHistory _history = new(target);
    private readonly GenerationCache<StrongBox<bool>> _moved = new(CacheBytesMax, _ => CacheEntryBytes);
    private readonly ConcurrentDictionary<string, bool> _preparedTenants = [];
    private readonly SemaphoreSlim _smallMoves = new(SmallMovesMax);
    private readonly SemaphoreSlim _largeMoves = new(1);
    private volatile StrongBox<bool>? _isSameStore;

    public OriginalLibrary Library => source;

    /// <summary>Returns whether a tenant has originals or entries of the trash that are yet to be moved.</summary>
    public async ValueTask<bool> HasFilesAsync(string tenant, CancellationToken cancellationToken)
    {
        if (_isSameStore is { Value: true }) return false;
        if (!await source.HasFilesAsync(tenant, EmptinessAgeMax, cancellationToken)) return false;
        _isSameStore ??= new(await StoreIdentity.AreSameAsync(target.Store, source.Store, cancellationToken));
        return !_isSameStore.Value;
    }

    /// <summary>
    /// Returns whether a file has been moved before, as in a restored backup, so that only the target counts. Call this
    /// after reading the source and before reading the target, so that a file that moves meanwhile is found.
    /// </summary>
    public async ValueTask<bool> WasMovedAsync(
        string tenant, StoredOriginal original, CancellationToken cancellationToken)
    {
        // A negative answer stays usable, because a file leaves the source before its copy can change.
        if (_moved.Find(original.CacheTag) is { } known) return known.Value;
        var wasMoved = await _history.IsRecordedAsync(tenant, original, cancellationToken);
        _moved.Set(original.CacheTag, new(wasMoved));
        return wasMoved;
    }

    /// <summary>Gives the target the period and the allowance of a tenant's trash. Call this before a write.</summary>
    public async Task PrepareTrashAsync(string tenant)
    {
        if (_preparedTenants.ContainsKey(tenant)) return;
        await _transfer.PrepareTrashAsync(tenant, CancellationToken.None);
        _preparedTenants[tenant] = true;
    }

    /// <summary>Returns false if the original remains, because it is damaged or the target has another one.</summary>
    public Task<bool> TryMoveAsync(string tenant, StoredOriginal original) =>
        TryMoveAsync(original, () => _transfer.MoveUnlessRecordedAsync(tenant, original, CancellationToken.None));

    /// <summary>Returns false if the entry remains, because it is damaged.</summary>
    public Task<bool> TryMoveAsync(string tenant, TrashedOriginal entry) =>
        TryMoveAsync(entry.Original, () => _transfer.MoveAsync(tenant, entry, CancellationToken.None));

    // A move holds its file in memory, and the admission of a request does not count that.
    private async Task<bool> TryMoveAsync(StoredOriginal file, Func<Task<string?>> move)
    {
        var slots = file.Bytes <= SmallFileBytes ? _smallMoves : _largeMoves;
        await slots.WaitAsync();
        try
        {
            await TransferMark.BeginAsync(source.Store, CancellationToken.None);
            var reason = await move();
            await TransferMark.EndAsync(source.Store);
            return reason is null;
        }
        finally
        {
            slots.Release();
        }
    }
}
