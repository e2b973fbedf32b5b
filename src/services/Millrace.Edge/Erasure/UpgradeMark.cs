using Millrace.Core.Objects;
using Millrace.Edge.Tasks;

namespace Millrace.Edge.Erasure;

/// <summary>
/// An empty object that shows since when all edges use the task list, and every journal has a task.
/// Methods throw <see cref="ObjectStoreException"/> if the store fails.
/// </summary>
internal sealed class UpgradeMark(IObjectStore store)
{
    public static readonly ObjectKey Key = ObjectKey.Parse(TaskRunner.LeasePrefix + "upgraded");

    /// <summary>Returns the time on the store's clock, or null if the upgrade is not finished.</summary>
    public async Task<DateTimeOffset?> FindTimeAsync(CancellationToken cancellationToken) =>
        (await store.HeadAsync(Key, cancellationToken))?.ModifiedAt;

    public Task SetAsync(CancellationToken cancellationToken) =>
        store.PutAsync(Key, Stream.Null, 0, PutMode.Create, cancellationToken);
}
