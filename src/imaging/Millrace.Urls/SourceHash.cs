using System.Buffers;
using System.Security.Cryptography;

namespace Millrace.Urls;

/// <summary>The expected checksum of a source file.</summary>
/// <param name="Name">The algorithm: md5, sha1, sha256 or sha512.</param>
/// <param name="Digits">The checksum in lowercase hexadecimal.</param>
public readonly record struct SourceHash(string Name, string Digits)
{
    private static readonly SearchValues<char> HexDigits = SearchValues.Create("0123456789abcdefABCDEF");

    private static readonly (string Name, int Digits)[] Kinds =
        [("md5", 32), ("sha1", 40), ("sha256", 64), ("sha512", 128)];

    /// <summary>Parses a checksum. Returns null if the algorithm is unknown or the digits are invalid for it.</summary>
    public static SourceHash? Parse(ReadOnlySpan<char> name, ReadOnlySpan<char> digits)
    {
        foreach (var kind in Kinds)
        {
            if (name.SequenceEqual(kind.Name) && digits.Length == kind.Digits && !digits.ContainsAnyExcept(HexDigits))
                return new SourceHash(kind.Name, digits.ToString().ToLowerInvariant());
        }
        return null;
    }

    /// <summary>Returns whether the bytes have this checksum.</summary>
    public bool Matches(ReadOnlySpan<byte> bytes)
    {
        var name = new HashAlgorithmName(Name.ToUpperInvariant());
        return Convert.ToHexStringLower(CryptographicOperations.HashData(name, bytes)) == Digits;
    }
}
