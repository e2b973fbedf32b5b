using Millrace.Core.Objects;
using Millrace.Testing;

namespace Millrace.Core.Tests.Originals;

/// <summary>Counts and delays the reads of a store, and can lose notices.</summary>
internal sealed class CountingStore(MemoryObjectStore store) : IObjectStore
{
    private int _reads;

    public int Reads => _reads;

    public bool DropsNotices { get; init; }

    public Func<Task> Delay { get; set; } = () => Task.CompletedTask;

    public bool HasAtomicCreates { get; set; } = true;

    public Task<PutOutcome> PutAsync(
        ObjectKey key, Stream content, long length, PutMode mode, CancellationToken cancellationToken) =>
        DropsNotices && $"{key}".StartsWith("original-notices/", StringComparison.Ordinal)
            ? Task.FromResult(PutOutcome.Stored)
            : store.PutAsync(key, content, length, mode, cancellationToken);

    public Task<StoredObject?> GetAsync(ObjectKey key, ByteRange? range, CancellationToken cancellationToken) =>
        Count(store.GetAsync(key, range, cancellationToken));

    public async Task<ObjectHead?> HeadAsync(ObjectKey key, CancellationToken cancellationToken)
    {
        await Delay();
        return await Count(store.HeadAsync(key, cancellationToken));
    }

    public IAsyncEnumerable<ObjectHead> ListAsync(
        string prefix, ObjectKey? after, CancellationToken cancellationToken) =>
        Count(store.ListAsync(prefix, after, cancellationToken));

    public Task DeleteAsync(ObjectKey key, CancellationToken cancellationToken) =>
        store.DeleteAsync(key, cancellationToken);

    private T Count<T>(T result)
    {
        Interlocked.Increment(ref _reads);
        return result;
    }
}
