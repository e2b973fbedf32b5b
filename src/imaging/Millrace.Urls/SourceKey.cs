using System.Security.Cryptography;

namespace Millrace.Urls;

/// <summary>
/// The key for encrypted source URLs, which consist of a 16-byte initialization vector followed by AES-CBC ciphertext
/// with PKCS #7 padding. Encryption hides the source URL but does not authenticate it, so the signature must be
/// verified first. <see cref="ToString"/> does not reveal the key.
/// </summary>
public sealed class SourceKey
{
    private const int VectorBytes = 16;

    private readonly byte[] _key;

    private SourceKey(byte[] key) => _key = key;

    /// <summary>Parses a hexadecimal key of 16, 24 or 32 bytes. Returns null if the text is not a valid key.</summary>
    public static SourceKey? Parse(string text) =>
        text.Length is 32 or 48 or 64 && text.All(char.IsAsciiHexDigit) ? new(Convert.FromHexString(text)) : null;

    /// <summary>
    /// Encrypts a source URL and returns the URL-safe Base64 text that follows <c>enc/</c> in an image URL.
    /// </summary>
    /// <param name="vector">
    /// The 16-byte initialization vector. Use the same vector for the same source URL to keep the image URL stable.
    /// </param>
    public string Encrypt(string source, ReadOnlySpan<byte> vector)
    {
        using var aes = Aes.Create();
        aes.Key = _key;
        var encrypted = aes.EncryptCbc(System.Text.Encoding.UTF8.GetBytes(source), vector);
        return System.Buffers.Text.Base64Url.EncodeToString([.. vector, .. encrypted]);
    }

    public override string ToString() => "a key";

    /// <summary>Decrypts a source URL. Returns null if the data was not encrypted with this key.</summary>
    internal string? Decrypt(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < 2 * VectorBytes || bytes.Length % VectorBytes != 0) return null;
        using var aes = Aes.Create();
        aes.Key = _key;
        try
        {
            return SourceDecoder.FromUtf8(aes.DecryptCbc(bytes[VectorBytes..], bytes[..VectorBytes]));
        }
        catch (CryptographicException)
        {
            // Invalid padding is the only indication of a wrong key.
            return null;
        }
    }
}
