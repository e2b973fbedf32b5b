using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Millrace.Core.Objects;

namespace Millrace.Billing;

/// <summary>Values in the object store as JSON with the version of their form: equal values have equal bytes.</summary>
internal static class VersionedText
{
    private const int Version = 1;

    /// <summary>The bytes of a value.</summary>
    public static byte[] Write<T>(T value, JsonTypeInfo<Versioned<T>> type) =>
        JsonSerializer.SerializeToUtf8Bytes(new Versioned<T>(Version, value), type);

    /// <summary>Reads a value, with the hash of its bytes; null when there is none.</summary>
    /// <exception cref="InvalidDataException">It is not of its form.</exception>
    /// <exception cref="ObjectStoreException">The store cannot.</exception>
    public static async Task<(T Value, string Hash)?> ReadAsync<T>(
        IObjectStore store, ObjectKey key, int bytesMax, JsonTypeInfo<Versioned<T>> type,
        CancellationToken cancellationToken)
    {
        if (await StoredText.ReadAsync(store, key, bytesMax, cancellationToken) is not { } bytes) return null;
        try
        {
            var read = JsonSerializer.Deserialize(bytes, type)!;
            return read.V == Version
                ? (read.Value, StoredText.Hash(bytes))
                : throw new InvalidDataException($"'{key}' is of version {read.V}, which this build does not know.");
        }
        catch (JsonException exception)
        {
            throw new InvalidDataException($"'{key}' cannot be read: {exception.Message}", exception);
        }
    }
}

/// <summary>A value with the version of its form.</summary>
internal sealed record Versioned<T>(int V, T Value);
