using System.Runtime.CompilerServices;
using Millrace.Billing.Raw;
using Millrace.Core.Objects;

namespace Millrace.Billing.Regions;

/// <summary>
/// Presents billing's own store and the regions' stores as one object store. The key <c>regions/us/KEY</c> refers to
/// <c>KEY</c> in the store of the source <c>us</c>, and any other key refers to billing's own store.
/// </summary>
internal sealed class RegionalStore(IObjectStore own) : IObjectStore
{
    /// <summary>The stores of the regions that are currently readable.</summary>
    public IReadOnlyDictionary<UsageSource, IObjectStore> Routes { get; set; } =
        new Dictionary<UsageSource, IObjectStore>();

    public Task<PutOutcome> PutAsync(
        ObjectKey key, Stream content, long length, PutMode mode, CancellationToken cancellationToken) =>
        RouteAsync(key, (store, inner) => store.PutAsync(inner, content, length, mode, cancellationToken));

    public Task<StoredObject?> GetAsync(ObjectKey key, ByteRange? range, CancellationToken cancellationToken) =>
        RouteAsync(key, async (store, inner) => await store.GetAsync(inner, range, cancellationToken) is { } stored
            ? new StoredObject(stored.Head with { Key = key }, stored.Content)
            : null);

    public Task<ObjectHead?> HeadAsync(ObjectKey key, CancellationToken cancellationToken) =>
        RouteAsync<ObjectHead?>(key, async (store, inner) =>
            await store.HeadAsync(inner, cancellationToken) is { } head ? head with { Key = key } : null);

    public Task DeleteAsync(ObjectKey key, CancellationToken cancellationToken) =>
        RouteAsync(key, async (store, inner) =>
        {
            await store.DeleteAsync(inner, cancellationToken);
            return true;
        });

    public async IAsyncEnumerable<ObjectHead> ListAsync(
        string prefix, ObjectKey? after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var source = UsageSource.FromKey(prefix);
        ObjectKey? start = after is { } key ? RemovePrefix(source, key) : null;
        await foreach (var head in GetStore(source).ListAsync(
            prefix[source.KeyPrefix.Length..], start, cancellationToken))
        {
            yield return head with { Key = ObjectKey.Parse($"{source.KeyPrefix}{head.Key}") };
        }
    }

    public Task<bool> KeepsVersionsAsync(CancellationToken cancellationToken) =>
        own.KeepsVersionsAsync(cancellationToken);

    private static ObjectKey RemovePrefix(UsageSource source, ObjectKey key) =>
        ObjectKey.Parse(key.ToString()[source.KeyPrefix.Length..]);

    private IObjectStore GetStore(UsageSource source) => source == UsageSource.Own
        ? own
        : Routes.GetValueOrDefault(source) ?? throw new ObjectStoreException(
            ObjectStoreFault.Unavailable,
            $"The usage store of region {source.Name} cannot be read. Run 'millrace bill status' for the cause.");

    private async Task<T> RouteAsync<T>(ObjectKey key, Func<IObjectStore, ObjectKey, Task<T>> send)
    {
        var source = UsageSource.FromKey(key.ToString());
        var store = GetStore(source);
        try
        {
            return await send(store, RemovePrefix(source, key));
        }
        catch (ObjectStoreException exception) when (source != UsageSource.Own)
        {
            throw new ObjectStoreException(exception.Fault, $"Region {source.Name}: {exception.Message}", exception);
        }
    }
}
