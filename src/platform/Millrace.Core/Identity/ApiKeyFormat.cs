using System.Text;
using Millrace.Primitives;

namespace Millrace.Core.Identity;

/// <summary>
/// The API key format: <c>mr_</c>, 30 random base-62 characters (178 bits), and a 6-character CRC-32 of the random
/// part. The checksum lets a mistyped key be rejected without a lookup, and lets secret scanners distinguish keys from
/// other text.
/// </summary>
public static class ApiKeyFormat
{
    public const string Prefix = "mr_";

    /// <summary>The base-62 alphabet used in keys.</summary>
    public const string Alphabet = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    public const int RandomLength = 30;

    /// <summary>The total length of a key, in characters.</summary>
    public const int Length = 3 + RandomLength + ChecksumLength;

    private const int ChecksumLength = 6;

    /// <summary>Builds a key by adding the prefix and the checksum to the random part.</summary>
    /// <param name="random">
    /// <see cref="RandomLength"/> characters from <see cref="Alphabet"/>, chosen by a cryptographic random number
    /// generator.
    /// </param>
    public static string Create(ReadOnlySpan<char> random)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(random.Length, RandomLength);
        Span<char> check = stackalloc char[ChecksumLength];
        WriteChecksum(random, check);
        return string.Concat(Prefix, random, check);
    }

    /// <summary>Checks the format and checksum of a key. Does not check that the key exists.</summary>
    public static bool IsWellFormed(ReadOnlySpan<char> text)
    {
        if (text.Length != Length || !text.StartsWith(Prefix, StringComparison.Ordinal)) return false;
        var random = text.Slice(Prefix.Length, RandomLength);
        foreach (var letter in random)
        {
            if (!char.IsAsciiLetterOrDigit(letter)) return false;
        }
        Span<char> check = stackalloc char[ChecksumLength];
        WriteChecksum(random, check);
        return text[^ChecksumLength..].SequenceEqual(check);
    }

    // Writes the most significant digit first. Six digits are enough because 62^6 > 2^32.
    private static void WriteChecksum(ReadOnlySpan<char> random, Span<char> check)
    {
        Span<byte> bytes = stackalloc byte[RandomLength];
        Encoding.ASCII.GetBytes(random, bytes);
        var rest = Checksums.ComputeCrc32(bytes);
        for (var i = ChecksumLength - 1; i >= 0; i--)
        {
            (rest, var digit) = Math.DivRem(rest, (uint)Alphabet.Length);
            check[i] = Alphabet[(int)digit];
        }
    }
}
