using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;

namespace Millrace.Core.Identity;

/// <summary>The SHA-256 hash of an API key. The service stores only the hash, never the key.</summary>
[StructLayout(LayoutKind.Sequential)]
public readonly struct KeyHash : IEquatable<KeyHash>
{
    /// <summary>The size of a hash, in bytes.</summary>
    public const int Length = 32;

    private readonly ulong _a;
    private readonly ulong _b;
    private readonly ulong _c;
    private readonly ulong _d;

    /// <summary>Creates a hash from exactly <see cref="Length"/> stored bytes.</summary>
    public KeyHash(ReadOnlySpan<byte> bytes)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(bytes.Length, Length);
        this = MemoryMarshal.Read<KeyHash>(bytes);
    }

    /// <summary>Hashes a key without allocating.</summary>
    /// <param name="key">A key that passes <see cref="ApiKeyFormat.IsWellFormed"/>.</param>
    public static KeyHash Compute(ReadOnlySpan<char> key)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(key.Length, ApiKeyFormat.Length);
        Span<byte> text = stackalloc byte[ApiKeyFormat.Length];
        Span<byte> hash = stackalloc byte[Length];
        var written = Encoding.ASCII.GetBytes(key, text);
        SHA256.HashData(text[..written], hash);
        CryptographicOperations.ZeroMemory(text);
        return new KeyHash(hash);
    }

    /// <summary>Parses the format produced by <see cref="ToString"/>.</summary>
    public static bool TryParse(string? text, out KeyHash hash)
    {
        hash = default;
        if (text is not { Length: Length * 2 } || !text.All(char.IsAsciiHexDigitLower)) return false;
        hash = new KeyHash(Convert.FromHexString(text));
        return true;
    }

    /// <summary>Copies the hash to a buffer of at least <see cref="Length"/> bytes.</summary>
    public void CopyTo(Span<byte> bytes) => MemoryMarshal.Write(bytes, in this);

    /// <summary>Compares two hashes in constant time.</summary>
    public bool Equals(KeyHash other) =>
        ((_a ^ other._a) | (_b ^ other._b) | (_c ^ other._c) | (_d ^ other._d)) == 0;

    public override bool Equals(object? obj) => obj is KeyHash other && Equals(other);

    /// <summary>Returns the first 32 bits of the hash, which are already uniformly distributed.</summary>
    public override int GetHashCode() => (int)_a;

    /// <summary>Formats the hash as 64 lowercase hexadecimal digits.</summary>
    public override string ToString()
    {
        Span<byte> bytes = stackalloc byte[Length];
        CopyTo(bytes);
        return Convert.ToHexStringLower(bytes);
    }

    /// <summary>Compares two hashes in constant time.</summary>
    public static bool operator ==(KeyHash left, KeyHash right) => left.Equals(right);

    /// <summary>Compares two hashes in constant time.</summary>
    public static bool operator !=(KeyHash left, KeyHash right) => !left.Equals(right);
}
