using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Millrace.Imaging.Signing;

namespace Millrace.Urls.Signing;

/// <summary>
/// Creates and verifies URL signatures. A signature is the HMAC-SHA256 of the salt and the path, encoded as URL-safe
/// Base64 without padding.
/// </summary>
public static class UrlSignature
{
    /// <summary>The length of an untruncated signature, in bytes.</summary>
    public const int BytesMax = HMACSHA256.HashSizeInBytes;

    private const int StackMax = 1_024;

    /// <summary>
    /// Returns whether the signature is trusted or matches any of the key and salt pairs. The comparison runs in
    /// constant time. The caller decides whether to accept unsigned URLs; an empty list of pairs matches nothing.
    /// </summary>
    /// <param name="size">The length to which signatures are truncated, from 1 to 32 bytes.</param>
    /// <param name="trusted">Signatures that are accepted for any path.</param>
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

    /// <summary>Computes the signature of a path.</summary>
    /// <param name="path">The options and source URL, starting with the slash that follows the signature.</param>
    /// <param name="size">The length to which the signature is truncated, from 1 to 32 bytes.</param>
    public static string Sign(string path, UrlSigningPair pair, int size = BytesMax)
    {
        Span<char> signature = stackalloc char[Base64Url.GetEncodedLength(BytesMax)];
        return signature[..Write(path, pair, size, signature)].ToString();
    }

    /// <summary>
    /// Returns the key for a dialect that has no salt. A pair without a salt is such a key. The key of any other pair
    /// is binary, and most clients accept only text, so its hex digits are the key.
    /// </summary>
    internal static byte[] GetKey(UrlSigningPair pair) =>
        pair.Salt.Length == 0 ? Convert.FromHexString(pair.Key) : Encoding.UTF8.GetBytes(pair.Key);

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
