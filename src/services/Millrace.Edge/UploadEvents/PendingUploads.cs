using System.Text.Json;
using Millrace.Core.Api;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;

namespace Millrace.Edge.UploadEvents;

/// <summary>An upload that has been stored. The property names are stored.</summary>
/// <param name="Id">The ID of its event.</param>
/// <param name="Version">The version of the original.</param>
/// <param name="Thumbhash">Null if there is no webhook, or if the file cannot be decoded.</param>
/// <param name="ErasureStamp">The stamp of the path before the file was stored.</param>
internal sealed record StoredUpload(
    Guid Id, string Tenant, Guid Version, OriginalDto Original, byte[]? Thumbhash, UploadFollowUp FollowUp,
    string ErasureStamp);

/// <summary>
/// The uploads whose sizes are being prepared, at <c>original-events/{tenant}/{id}</c>. Methods throw
/// <see cref="ObjectStoreException"/> if the store fails.
/// </summary>
internal sealed class PendingUploads(IObjectStore store)
{
    public const string Prefix = "original-events/";

    public static string GetPrefix(string tenant) => $"{Prefix}{JobKeys.EncodeTenant(tenant)}/";

    public async Task<ObjectKey> AddAsync(StoredUpload upload, CancellationToken cancellationToken)
    {
        var key = ObjectKey.Parse($"{GetPrefix(upload.Tenant)}{upload.Id:N}");
        var json = JsonSerializer.SerializeToUtf8Bytes(upload, ApiJson.Options);
        await store.PutAsync(key, json, PutMode.Create, cancellationToken);
        return key;
    }

    /// <summary>Returns null if the upload has been finished or erased.</summary>
    public async Task<PendingUpload?> ReadAsync(ObjectKey key, CancellationToken cancellationToken)
    {
        await using var found = await store.GetAsync(key, range: null, cancellationToken);
        if (found is null) return null;
        try
        {
            var upload = await JsonSerializer.DeserializeAsync<StoredUpload>(
                found.Content, ApiJson.Options, cancellationToken);
            return new(upload ?? throw new JsonException(), found.Head.ModifiedAt);
        }
        catch (JsonException exception)
        {
            throw new ObjectStoreException(
                ObjectStoreFault.Broken, $"The object '{key}' is corrupt. Delete it.", exception);
        }
    }
}

/// <param name="Since">The time at which the upload was stored, according to the store's clock.</param>
internal sealed record PendingUpload(StoredUpload Upload, DateTimeOffset Since);
