using System.Text;
using Millrace.Core.Objects;
using Millrace.Testing;

namespace Millrace.Contracts.Objects;

/// <summary>Convenience methods for storing and reading text objects in tests.</summary>
public static class TextObjects
{
    /// <summary>Stores a string as UTF-8.</summary>
    public static Task<PutOutcome> PutAsync(
        this IObjectStore store, string key, string text, PutMode mode = PutMode.Create) =>
        store.PutAsync(key, Encoding.UTF8.GetBytes(text), mode);

    /// <summary>Stores a byte array.</summary>
    public static Task<PutOutcome> PutAsync(
        this IObjectStore store, string key, byte[] bytes, PutMode mode = PutMode.Create) =>
        store.PutAsync(
            ObjectKey.Parse(key), new MemoryStream(bytes), bytes.Length, mode, CancellationToken.None).Within();

    /// <summary>Reads an object as a string, or returns null if the object does not exist.</summary>
    public static async Task<string?> GetAsync(this IObjectStore store, string key, ByteRange? range = null)
    {
        var bytes = await store.GetBytesAsync(key, range);
        return bytes is null ? null : Encoding.UTF8.GetString(bytes);
    }

    /// <summary>Reads an object as bytes, or returns null if the object does not exist.</summary>
    public static async Task<byte[]?> GetBytesAsync(this IObjectStore store, string key, ByteRange? range = null)
    {
        await using var found = await store.GetAsync(ObjectKey.Parse(key), range, CancellationToken.None).Within();
        if (found is null) return null;
        using var copy = new MemoryStream();
        await found.Content.CopyToAsync(copy, CancellationToken.None);
        return copy.ToArray();
    }

    /// <summary>Lists the keys under a prefix.</summary>
    public static async Task<List<string>> KeysAsync(this IObjectStore store, string prefix = "", string? after = null)
    {
        var keys = new List<string>();
        var from = after is null ? (ObjectKey?)null : ObjectKey.Parse(after);
        await foreach (var head in store.ListAsync(prefix, from, CancellationToken.None)) keys.Add(head.Key.ToString());
        return keys;
    }

    /// <summary>Deletes an object.</summary>
    public static Task DeleteAsync(this IObjectStore store, string key) =>
        store.DeleteAsync(ObjectKey.Parse(key), CancellationToken.None)
            .WaitAsync(Wait.DefaultTimeout, TimeProvider.System);
}
