using Millrace.Core.Objects;
using Millrace.Core.Webhooks;

namespace Millrace.Edge.UploadEvents;

/// <summary>
/// Reads and erases the events of uploads, by the key of a pending upload or of a delivery. Methods throw
/// <see cref="ObjectStoreException"/> if the store fails.
/// </summary>
internal sealed class UploadEventEraser(IObjectStore store, PendingUploads pending, WebhookObjects webhooks)
{
    /// <summary>Returns the prefixes of a tenant's events. An event moves from the first to the second.</summary>
    public static string[] GetPrefixes(string tenant) =>
        [PendingUploads.GetPrefix(tenant), WebhookKeys.GetDeliveriesPrefix(tenant)];

    /// <summary>Returns the file that an event reports, or null if the object is not the event of an upload.</summary>
    public async Task<(string Path, string Sha256)?> ReadFileAsync(ObjectKey key, CancellationToken cancellationToken)
    {
        if (PendingUploads.Parse(key) is null)
            return (await webhooks.GetDeliveryAsync(key, cancellationToken))?.GetOriginal();
        var original = (await pending.ReadAsync(key, cancellationToken))?.Upload.Original;
        return original is null ? null : (original.Path, original.Sha256);
    }

    /// <summary>Deletes an event, also if an edge or a sender has already read it.</summary>
    public async Task EraseAsync(string tenant, ObjectKey key, CancellationToken cancellationToken)
    {
        if ((PendingUploads.Parse(key)?.Id ?? WebhookKeys.ParseJobId(key)) is { } id)
            await webhooks.EraseEventAsync(tenant, id, cancellationToken);
        await store.DeleteAsync(key, cancellationToken);
    }
}
