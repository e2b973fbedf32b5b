namespace Millrace.Core.Identity;

/// <summary>
/// The API key format: <c>mr_</c>, 30 random base-62 characters (178 bits), and a 6-character CRC-32 of the random
/// part. The checksum lets a mistyped key be rejected without a lookup, and lets secret scanners distinguish keys from
/// other text.
/// </summary>
public static class ApiKeyText
{
    public const string Prefix = "mr_";

    /// <summary>The base-62 alphabet used in keys.</summary>
    public const string Letters = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    public const int RandomLetters = 30;

    /// <summary>The total length of a key, in characters.</summary>
    public const int Length = 3 + RandomLetters + CheckLetters;

    private const int CheckLetters = 6;
    private const uint Polynomial = 0xEDB88320;

    private static readonly uint[] Steps = [.. Enumerable.Range(0, 256).Select(Step)];

    /// <summary>Builds a key by adding the prefix and the checksum to the random part.</summary>
    /// <param name="random">
    /// <see cref="RandomLetters"/> characters from <see cref="Letters"/>, chosen by a cryptographic random number
    /// generator.
    /// </param>
    public static string Of(ReadOnlySpan<char> random)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(random.Length, RandomLetters);
        Span<char> check = stackalloc char[CheckLetters];
        WriteCheck(random, check);
        return string.Concat(Prefix, random, check);
    }

    /// <summary>Checks the format and checksum of a key. Does not check that the key exists.</summary>
    public static bool IsWellFormed(ReadOnlySpan<char> text)
    {
        if (text.Length != Length || !text.StartsWith(Prefix, StringComparison.Ordinal)) return false;
        var random = text.Slice(Prefix.Length, RandomLetters);
        foreach (var letter in random)
        {
            if (!char.IsAsciiLetterOrDigit(letter)) return false;
        }
        Span<char> check = stackalloc char[CheckLetters];
        WriteCheck(random, check);
        return text[^CheckLetters..].SequenceEqual(check);
    }

    // Writes the most significant digit first. Six digits are enough because 62^6 > 2^32.
    private static void WriteCheck(ReadOnlySpan<char> random, Span<char> check)
    {
        var rest = Crc32(random);
        for (var i = CheckLetters - 1; i >= 0; i--)
        {
            (rest, var digit) = Math.DivRem(rest, (uint)Letters.Length);
            check[i] = Letters[(int)digit];
        }
    }

    // The input must be ASCII. This runs on every request, and the lookup table is ten times faster than a bitwise
    // loop.
    private static uint Crc32(ReadOnlySpan<char> text)
    {
        var crc = uint.MaxValue;
        foreach (var letter in text) crc = (crc >> 8) ^ Steps[(byte)(crc ^ letter)];
        return ~crc;
    }

    private static uint Step(int low)
    {
        var crc = (uint)low;
        for (var bit = 0; bit < 8; bit++) crc = (crc >> 1) ^ (Polynomial & (0 - (crc & 1)));
        return crc;
    }
}
