using System.Runtime.CompilerServices;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Originals;

namespace Millrace.Hosting.Stores;

/// <summary>
/// Makes a store that lacks its ID fail like one that is down. The ID is checked before a write, and after a read that
/// has found nothing, so that an emptied store neither receives data nor passes for one without data. Thread-safe.
/// </summary>
internal sealed class GuardedObjectStore(StoreGuard guard) : IObjectStore
{
    private const string OriginalsPrefix = "originals/";

    // Most operations share one check per second. Those that decide about an original or a job have their own.
    private static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(1);

    private readonly IObjectStore _store = guard.Store;

    public long? FreeBytes => _store.FreeBytes;

    public bool HasAtomicCreates => _store.HasAtomicCreates;

    public async Task<PutOutcome> PutAsync(
        ObjectKey key, Stream content, long length, PutMode mode, CancellationToken cancellationToken)
    {
        await guard.RequireAsync(AgeMax, cancellationToken);
        return await _store.PutAsync(key, content, length, mode, cancellationToken);
    }

    public async Task<StoredObject?> GetAsync(ObjectKey key, ByteRange? range, CancellationToken cancellationToken)
    {
        await BeginReadAsync(cancellationToken);
        var found = await _store.GetAsync(key, range, cancellationToken);
        if (found is null) await guard.RequireAsync(GetAgeMax(key), cancellationToken);
        return found;
    }

    public async Task<ObjectHead?> HeadAsync(ObjectKey key, CancellationToken cancellationToken)
    {
        await BeginReadAsync(cancellationToken);
        var found = await _store.HeadAsync(key, cancellationToken);
        if (found is null) await guard.RequireAsync(GetAgeMax(key), cancellationToken);
        return found;
    }

    public async IAsyncEnumerable<ObjectHead> ListAsync(
        string prefix, ObjectKey? after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await BeginReadAsync(cancellationToken);
        var showsNoOriginals = after is null && prefix.StartsWith(OriginalsPrefix, StringComparison.Ordinal);
        await foreach (var head in _store.ListAsync(prefix, after, cancellationToken))
        {
            showsNoOriginals = false;
            yield return head;
        }
        await guard.RequireAsync(showsNoOriginals ? TimeSpan.Zero : AgeMax, cancellationToken);
    }

    public async Task DeleteAsync(ObjectKey key, CancellationToken cancellationToken)
    {
        await guard.RequireAsync(AgeMax, cancellationToken);
        await _store.DeleteAsync(key, cancellationToken);
    }

    /// <remarks>Every upload of an original calls this method.</remarks>
    public async Task RequireLastingOriginalsAsync(CancellationToken cancellationToken)
    {
        await guard.RequireAsync(TimeSpan.Zero, cancellationToken);
        await _store.RequireLastingOriginalsAsync(cancellationToken);
    }

    public Task DeleteUnlistedAsync(string prefix, IReadOnlySet<string>? hashes, CancellationToken cancellationToken) =>
        _store.DeleteUnlistedAsync(prefix, hashes, cancellationToken);

    public Task CompactAsync(CancellationToken cancellationToken) => _store.CompactAsync(cancellationToken);

    public Task<bool> TryScrubAsync(CancellationToken cancellationToken) => _store.TryScrubAsync(cancellationToken);

    public Task<bool> KeepsVersionsAsync(CancellationToken cancellationToken) =>
        _store.KeepsVersionsAsync(cancellationToken);

    private static TimeSpan GetAgeMax(ObjectKey missing) => IsDecisive(missing) ? TimeSpan.Zero : AgeMax;

    // The absence of these objects is reported to a client. Without its first commit, an index is empty.
    private static bool IsDecisive(ObjectKey key) =>
        OriginalKeys.IsContent(key) || OriginalKeys.IsFirstCommit(key) || JobObject.Parse(key)?.Part == JobPart.Record;

    private Task BeginReadAsync(CancellationToken cancellationToken) =>
        guard.IsOwn ? Task.CompletedTask : guard.RequireAsync(AgeMax, cancellationToken);
}
