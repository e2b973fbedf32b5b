using CsCheck;
using Millrace.Core.Identity;

namespace Millrace.Core.Tests.Identity;

public sealed class ApiKeyCheckTests
{
    private static readonly Gen<string> Random =
        Gen.Char[ApiKeyFormat.Alphabet].Array[ApiKeyFormat.RandomLength].Select(letters => new string(letters));

    [Fact]
    public void Create_WithAnyCharacters_AppendsCrc32() => Random.Sample(random =>
    {
        var key = ApiKeyFormat.Create(random);

        var check = key[^6..].Aggregate(0L, (sum, letter) => (sum * 62) + ApiKeyFormat.Alphabet.IndexOf(letter));
        Assert.Equal(Crc32(random), check);
        Assert.True(ApiKeyFormat.IsWellFormed(key));
    }, iter: 300);

    [Fact]
    public void IsWellFormed_WithOneMistypedCharacter_ReturnsFalse() =>
        Gen.Select(Random, Gen.Int[0, ApiKeyFormat.Length - 1], Gen.Char).Sample((random, at, letter) =>
        {
            var key = ApiKeyFormat.Create(random);

            var mistyped = key[..at] + letter + key[(at + 1)..];

            Assert.Equal(mistyped == key, ApiKeyFormat.IsWellFormed(mistyped));
        }, iter: 1_000);

    // Bitwise reference implementation of CRC-32. The standard check value for "123456789" is 0xCBF43926.
    private static uint Crc32(string text)
    {
        var crc = uint.MaxValue;
        foreach (var letter in text)
        {
            crc ^= letter;
            for (var bit = 0; bit < 8; bit++) crc = (crc & 1) == 1 ? (crc >> 1) ^ 0xEDB88320 : crc >> 1;
        }
        return ~crc;
    }
}
