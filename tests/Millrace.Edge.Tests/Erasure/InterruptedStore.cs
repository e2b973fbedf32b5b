using System.Runtime.CompilerServices;
using Millrace.Core.Objects;

namespace Millrace.Edge.Tests.Erasure;

/// <summary>Counts all calls to a store, and fails them from a given one on, as if the caller were killed.</summary>
internal sealed class InterruptedStore(IObjectStore store) : IObjectStore
{
    private int _calls;
    private int _scrubs;

    /// <summary>The number of the first call that fails. A write with an even number still takes effect.</summary>
    public int FailsFrom { get; private set; } = int.MaxValue;

    public bool HasFailed => _calls >= FailsFrom;

    public int Scrubs => _scrubs;

    public bool KeepsVersions { get; set; }

    /// <summary>Whether a backup keeps the store from being scrubbed.</summary>
    public bool IsBackedUp { get; set; }

    public void Interrupt(int call) => (_calls, FailsFrom) = (0, call);

    public void Heal() => FailsFrom = int.MaxValue;

    public Task<PutOutcome> PutAsync(
        ObjectKey key, Stream content, long length, PutMode mode, CancellationToken cancellationToken) =>
        CallAsync(() => store.PutAsync(key, content, length, mode, cancellationToken));

    public Task<StoredObject?> GetAsync(ObjectKey key, ByteRange? range, CancellationToken cancellationToken) =>
        CallAsync(() => store.GetAsync(key, range, cancellationToken));

    public Task<ObjectHead?> HeadAsync(ObjectKey key, CancellationToken cancellationToken) =>
        CallAsync(() => store.HeadAsync(key, cancellationToken));

    public async IAsyncEnumerable<ObjectHead> ListAsync(
        string prefix, ObjectKey? after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var heads = store.ListAsync(prefix, after, cancellationToken);
        foreach (var head in await CallAsync(() => heads.ToListAsync(cancellationToken).AsTask())) yield return head;
    }

    public Task DeleteAsync(ObjectKey key, CancellationToken cancellationToken) => CallAsync(async () =>
    {
        await store.DeleteAsync(key, cancellationToken);
        return true;
    });

    public Task<bool> TryScrubAsync(CancellationToken cancellationToken) =>
        CallAsync(() => Task.FromResult(!IsBackedUp && Interlocked.Increment(ref _scrubs) > 0));

    public Task<bool> KeepsVersionsAsync(CancellationToken cancellationToken) => Task.FromResult(KeepsVersions);

    private async Task<T> CallAsync<T>(Func<Task<T>> call)
    {
        var number = Interlocked.Increment(ref _calls);
        if (number < FailsFrom) return await call();
        if (number == FailsFrom && number % 2 == 0) await call();
        throw new ObjectStoreException(ObjectStoreFault.Unavailable, "The process has been killed.");
    }
}
