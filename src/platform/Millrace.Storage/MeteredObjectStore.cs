using System.Runtime.CompilerServices;
using Millrace.Core.Objects;

namespace Millrace.Storage;

/// <summary>Wraps an object store and records metrics for its operations.</summary>
internal sealed class MeteredObjectStore(IObjectStore store, StorageMetrics metrics, TimeProvider time) : IObjectStore
{
    public long? FreeBytes => store.FreeBytes;

    public bool HasAtomicCreates => store.HasAtomicCreates;

    public async Task<PutOutcome> PutAsync(
        ObjectKey key, Stream content, long length, PutMode mode, CancellationToken cancellationToken)
    {
        var outcome = await MeterAsync(
            "put", () => store.PutAsync(key, content, length, mode, cancellationToken),
            put => put == PutOutcome.Exists ? StorageOutcome.Exists : StorageOutcome.Done);
        if (outcome == PutOutcome.Stored) metrics.RecordBytesWritten(length);
        return outcome;
    }

    public async Task<StoredObject?> GetAsync(ObjectKey key, ByteRange? range, CancellationToken cancellationToken)
    {
        var found = await MeterAsync(
            "get", () => store.GetAsync(key, range, cancellationToken), found => GetOutcome(found is not null));
        if (found is not null) metrics.RecordBytesRead(found.Head.Clamp(range).Length);
        return found;
    }

    public Task<ObjectHead?> HeadAsync(ObjectKey key, CancellationToken cancellationToken) => MeterAsync(
        "head", () => store.HeadAsync(key, cancellationToken), head => GetOutcome(head is not null));

    public async IAsyncEnumerable<ObjectHead> ListAsync(
        string prefix, ObjectKey? after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var objects =
            store.ListAsync(prefix, after, cancellationToken).GetAsyncEnumerator(cancellationToken);
        var more = await MeterAsync("list", () => objects.MoveNextAsync().AsTask(), GetOutcome);
        for (; more; more = await objects.MoveNextAsync()) yield return objects.Current;
    }

    public Task DeleteAsync(ObjectKey key, CancellationToken cancellationToken) => MeterAsync(
        "delete",
        async () =>
        {
            await store.DeleteAsync(key, cancellationToken);
            return true;
        },
        _ => StorageOutcome.Done);

    public Task DeleteUnlistedAsync(string prefix, IReadOnlySet<string>? hashes, CancellationToken cancellationToken) =>
        store.DeleteUnlistedAsync(prefix, hashes, cancellationToken);

    public Task<bool> TryScrubAsync(CancellationToken cancellationToken) => store.TryScrubAsync(cancellationToken);

    public Task CompactAsync(CancellationToken cancellationToken) => store.CompactAsync(cancellationToken);

    public Task<bool> KeepsVersionsAsync(CancellationToken cancellationToken) =>
        store.KeepsVersionsAsync(cancellationToken);

    public Task RequireLastingOriginalsAsync(CancellationToken cancellationToken) =>
        store.RequireLastingOriginalsAsync(cancellationToken);

    private static string GetOutcome(bool isThere) => isThere ? StorageOutcome.Done : StorageOutcome.Absent;

    private async Task<T> MeterAsync<T>(string operation, Func<Task<T>> call, Func<T, string> outcomeOf)
    {
        var start = time.GetTimestamp();
        var outcome = StorageOutcome.Abandoned;
        try
        {
            var result = await call();
            outcome = outcomeOf(result);
            return result;
        }
        catch (ObjectStoreException exception)
        {
            outcome = StorageOutcome.FromFault(exception.Fault);
            throw;
        }
        finally
        {
            metrics.RecordOperation(operation, outcome, time.GetElapsedTime(start));
        }
    }
}
