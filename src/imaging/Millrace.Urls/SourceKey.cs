using System.Security.Cryptography;

namespace Millrace.Urls;

/// <summary>
/// The key of sources that URLs hold encrypted: AES in CBC mode with PKCS #7 padding, behind an initialisation vector
/// of 16 bytes. Its text does not tell it. It hides sources and does not protect them: signatures do, and are to be
/// checked first.
/// </summary>
public sealed class SourceKey
{
    private const int VectorBytes = 16;

    private readonly byte[] _key;

    private SourceKey(byte[] key) => _key = key;

    /// <summary>Reads a key of 16, 24 or 32 bytes in hexadecimal digits; null: it is none.</summary>
    public static SourceKey? Parse(string text) =>
        text.Length is 32 or 48 or 64 && text.All(char.IsAsciiHexDigit) ? new(Convert.FromHexString(text)) : null;

    /// <summary>Encrypts a source as URLs hold it, in URL-safe base64 behind <c>enc/</c>.</summary>
    /// <param name="source">The source.</param>
    /// <param name="vector">16 bytes; the same for the same source keeps its URL the same.</param>
    public string Encrypt(string source, ReadOnlySpan<byte> vector)
    {
        using var aes = Aes.Create();
        aes.Key = _key;
        var encrypted = aes.EncryptCbc(System.Text.Encoding.UTF8.GetBytes(source), vector);
        return System.Buffers.Text.Base64Url.EncodeToString([.. vector, .. encrypted]);
    }

    public override string ToString() => "a key";

    /// <summary>The decrypted text; null: another key encrypted it, or none.</summary>
    internal string? Decrypt(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < 2 * VectorBytes || bytes.Length % VectorBytes != 0) return null;
        using var aes = Aes.Create();
        aes.Key = _key;
        try
        {
            return SourceText.FromUtf8(aes.DecryptCbc(bytes[VectorBytes..], bytes[..VectorBytes]));
        }
        catch (CryptographicException)
        {
            // Padding is all that tells a wrong key.
            return null;
        }
    }
}
