using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Millrace.Core.Objects;

namespace Millrace.Billing;

/// <summary>Serializes values as deterministic JSON with a format version, for storage in the object store.</summary>
internal static class VersionedSerializer
{
    private const int Version = 1;

    public static byte[] Write<T>(T value, JsonTypeInfo<Versioned<T>> type) =>
        JsonSerializer.SerializeToUtf8Bytes(new Versioned<T>(Version, value), type);

    /// <summary>
    /// Reads a value and the hash of its serialized bytes. Returns null if the object does not exist.
    /// </summary>
    /// <exception cref="InvalidDataException">The object is malformed or has an unsupported version.</exception>
    /// <exception cref="ObjectStoreException">The object store request failed.</exception>
    public static async Task<(T Value, string Hash)?> ReadAsync<T>(
        IObjectStore store, ObjectKey key, int bytesMax, JsonTypeInfo<Versioned<T>> type,
        CancellationToken cancellationToken)
    {
        if (await SmallObjects.ReadAsync(store, key, bytesMax, cancellationToken) is not { } bytes) return null;
        try
        {
            var read = JsonSerializer.Deserialize(bytes, type)!;
            return read.V == Version
                ? (read.Value, SmallObjects.Hash(bytes))
                : throw new InvalidDataException($"'{key}' has format version {read.V}, which is not supported.");
        }
        catch (JsonException exception)
        {
            throw new InvalidDataException($"'{key}' could not be parsed: {exception.Message}", exception);
        }
    }
}

/// <summary>A value together with its format version.</summary>
internal sealed record Versioned<T>(int V, T Value);
