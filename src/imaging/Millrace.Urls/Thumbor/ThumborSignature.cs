using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Millrace.Imaging.Signing;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Thumbor;

/// <summary>
/// Creates and verifies thumbor's signatures: the HMAC of the percent-encoded path, in URL-safe Base64 with padding.
/// thumbor uses SHA-1. imagor can also use SHA-256 or SHA-512, and can truncate the text.
/// </summary>
internal static class ThumborSignature
{
    /// <summary>The first path segment of an unsigned URL.</summary>
    public const string Unsigned = "unsafe";

    private static readonly (HashAlgorithmName Name, int Length)[] Hashes =
        [(HashAlgorithmName.SHA1, 28), (HashAlgorithmName.SHA256, 44), (HashAlgorithmName.SHA512, 88)];

    /// <summary>Signs a path with the first pair, and the shortest hash that has the configured length.</summary>
    /// <param name="path">The part of the URL after the signature, without the leading slash.</param>
    public static string Sign(string path, SigningPolicy signing)
    {
        var hash = Hashes.FirstOrDefault(each => each.Length >= signing.SignatureLength, Hashes[^1]);
        return Compute(path, signing.Pairs[0], hash.Name)[..GetLength(hash.Length, signing)];
    }

    /// <summary>Returns whether the policy accepts a signature. The comparison runs in constant time.</summary>
    public static bool IsAuthorized(string signature, string path, SigningPolicy signing)
    {
        if (signature == Unsigned) return signing.AllowsUnsigned;
        var given = DecodePadding(signature);
        var isValid = false;
        foreach (var hash in Hashes.Where(each => GetLength(each.Length, signing) == given.Length))
        {
            foreach (var pair in signing.Pairs)
            {
                isValid |= CryptographicOperations.FixedTimeEquals(
                    MemoryMarshal.AsBytes(given.AsSpan()),
                    MemoryMarshal.AsBytes(Compute(path, pair, hash.Name).AsSpan(0, given.Length)));
            }
        }
        return isValid;
    }

    /// <summary>Returns whether a path segment is a signature or a placeholder, rather than an option.</summary>
    public static bool HasValidForm(string segment, SigningPolicy signing) =>
        segment == Unsigned || DecodePadding(segment).EndsWith('=') || segment.Length == signing.SignatureLength;

    private static string DecodePadding(string signature) =>
        signature.Replace("%3D", "=", StringComparison.OrdinalIgnoreCase);

    private static int GetLength(int whole, SigningPolicy signing) =>
        signing.SignatureLength > 0 ? Math.Min(whole, signing.SignatureLength) : whole;

    private static string Compute(string path, UrlSigningPair pair, HashAlgorithmName hash)
    {
        var digest = CryptographicOperations.HmacData(hash, UrlSignature.GetKey(pair), Encoding.UTF8.GetBytes(path));
        return Convert.ToBase64String(digest).Replace('+', '-').Replace('/', '_');
    }
}
