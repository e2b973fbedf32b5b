using System.Security.Cryptography;
using Millrace.Core.Objects;

namespace Millrace.Billing;

/// <summary>Reads and writes small objects that fit in memory.</summary>
internal static class SmallObjects
{
    /// <summary>Reads an object's content. Returns null if the object does not exist.</summary>
    /// <exception cref="InvalidDataException">The object is larger than <paramref name="bytesMax"/>.</exception>
    /// <exception cref="ObjectStoreException">The object store request failed.</exception>
    public static async Task<byte[]?> ReadAsync(
        IObjectStore store, ObjectKey key, int bytesMax, CancellationToken cancellationToken)
    {
        await using var stored = await store.GetAsync(key, range: null, cancellationToken);
        if (stored is null) return null;
        if (stored.Head.Length > bytesMax)
            throw new InvalidDataException($"'{key}' is {stored.Head.Length} bytes; the limit is {bytesMax}.");
        var bytes = new byte[stored.Head.Length];
        await stored.Content.ReadExactlyAsync(bytes, cancellationToken);
        return bytes;
    }

    /// <summary>Creates an object. Also succeeds if an object with identical content already exists.</summary>
    /// <returns>False if the object exists with different content.</returns>
    /// <exception cref="ObjectStoreException">An object store request failed.</exception>
    public static async Task<bool> CreateAsync(
        IObjectStore store, ObjectKey key, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        if (await store.PutAsync(key, bytes, PutMode.Create, cancellationToken) == PutOutcome.Stored) return true;
        await using var stored = await store.GetAsync(key, range: null, cancellationToken);
        if (stored is null || stored.Head.Length != bytes.Length) return false;
        var there = new byte[bytes.Length];
        await stored.Content.ReadExactlyAsync(there, cancellationToken);
        return there.AsSpan().SequenceEqual(bytes.Span);
    }

    /// <summary>Returns the SHA-256 hash as 64 lowercase hexadecimal digits.</summary>
    public static string Hash(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));
}
