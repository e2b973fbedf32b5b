using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Millrace.Imaging.Signing;

namespace Millrace.Urls.Signing;

/// <summary>
/// Signs paths and checks signatures: HMAC-SHA256 over salt and path, in URL-safe base64 without padding.
/// </summary>
public static class UrlSignature
{
    /// <summary>Bytes of a signature that is not cut.</summary>
    public const int BytesMax = HMACSHA256.HashSizeInBytes;

    private const int StackMax = 1_024;

    /// <summary>
    /// Whether any of the pairs made the path's signature. False without any: whether unsigned URLs are served is for
    /// the caller to say. Takes as long for a wrong signature as for a right one.
    /// </summary>
    /// <param name="path">The URL, before anything of it is read.</param>
    /// <param name="pairs">Each is tried.</param>
    /// <param name="size">To how many bytes signatures are cut, 1 to 32.</param>
    /// <param name="trusted">Signatures that pass unchecked.</param>
    public static bool IsValid(
        SignedPath path, IReadOnlyList<UrlSigningPair> pairs, int size = BytesMax,
        IReadOnlyList<string>? trusted = null)
    {
        Span<char> expected = stackalloc char[Base64Url.GetEncodedLength(BytesMax)];
        var found = false;
        for (var i = 0; i < pairs.Count; i++)
        {
            var length = Write(path.Path, pairs[i], size, expected);
            found |= AreEqual(path.Signature.Span, expected[..length]);
        }
        for (var i = 0; i < trusted?.Count; i++)
        {
            found |= AreEqual(path.Signature.Span, trusted[i]);
        }
        return found;
    }

    /// <summary>The signature of a path.</summary>
    /// <param name="path">Options and source, from the slash behind the signature's place on.</param>
    /// <param name="pair">Signs it.</param>
    /// <param name="size">To how many bytes the signature is cut, 1 to 32.</param>
    public static string Sign(string path, UrlSigningPair pair, int size = BytesMax)
    {
        Span<char> signature = stackalloc char[Base64Url.GetEncodedLength(BytesMax)];
        return signature[..Write(path, pair, size, signature)].ToString();
    }

    private static int Write(string path, UrlSigningPair pair, int size, Span<char> signature)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(size, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(size, BytesMax);
        var keyBytes = pair.Key.Length / 2;
        var saltBytes = pair.Salt.Length / 2;
        var length = keyBytes + saltBytes + Encoding.UTF8.GetByteCount(path);
        var bytes = length <= StackMax ? stackalloc byte[StackMax] : new byte[length];
        Convert.FromHexString(pair.Key, bytes, out _, out _);
        Convert.FromHexString(pair.Salt, bytes[keyBytes..], out _, out _);
        Encoding.UTF8.GetBytes(path, bytes[(keyBytes + saltBytes)..]);
        Span<byte> hash = stackalloc byte[BytesMax];
        HMACSHA256.HashData(bytes[..keyBytes], bytes[keyBytes..length], hash);
        return Base64Url.EncodeToChars(hash[..size], signature);
    }

    private static bool AreEqual(ReadOnlySpan<char> one, ReadOnlySpan<char> other) =>
        CryptographicOperations.FixedTimeEquals(
            System.Runtime.InteropServices.MemoryMarshal.AsBytes(one),
            System.Runtime.InteropServices.MemoryMarshal.AsBytes(other));
}
