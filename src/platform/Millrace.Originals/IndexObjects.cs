using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Millrace.Core.Objects;

namespace Millrace.Originals;

/// <summary>Reads and writes the JSON objects of the index of originals.</summary>
internal static class IndexObjects
{
    /// <summary>Returns an object's value, or the default value if the object does not exist.</summary>
    public static async Task<T?> ReadJsonAsync<T>(
        this IObjectStore store, ObjectKey key, JsonTypeInfo<T> type, CancellationToken cancellationToken)
    {
        await using var found = await store.GetAsync(key, null, cancellationToken);
        if (found is null) return default;
        var bytes = new byte[found.Head.Length];
        await found.Content.ReadExactlyAsync(bytes, cancellationToken);
        if (IndexChecksum.IsViolated(bytes)) throw Damaged(key, null);
        try
        {
            return JsonSerializer.Deserialize(bytes, type);
        }
        catch (JsonException exception)
        {
            throw Damaged(key, exception);
        }
    }

    public static Task<PutOutcome> WriteJsonAsync<T>(
        this IObjectStore store, ObjectKey key, T value, JsonTypeInfo<T> type, PutMode mode,
        CancellationToken cancellationToken)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(value, type);
        return store.PutAsync(key, IndexChecksum.Add(json), mode, cancellationToken);
    }

    /// <summary>Creates the exception for an object that the index refers to but that does not exist.</summary>
    public static ObjectStoreException Missing(ObjectKey key) => new(
        ObjectStoreFault.Broken,
        $"The object '{key}' is missing. Restore it from a backup, and check that no lifecycle rule deletes objects "
        + "under originals/.")
    {
        IsMissing = true,
    };

    private static ObjectStoreException Damaged(ObjectKey key, Exception? inner) =>
        ObjectStoreException.ForDamage(key, $"The object '{key}' is damaged. Restore it from a backup.", inner);
}
