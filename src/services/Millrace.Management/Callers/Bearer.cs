using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace Millrace.Management.Callers;

/// <summary>Helpers for bearer tokens in the <c>Authorization</c> header.</summary>
internal static class Bearer
{
    /// <summary>The WWW-Authenticate challenge for a request without a token.</summary>
    public const string Realm = "Bearer realm=\"millrace\"";

    /// <summary>The WWW-Authenticate challenge for a request with an invalid token.</summary>
    public const string Invalid = Realm + ", error=\"invalid_token\"";

    private const string Scheme = "Bearer ";

    // An OIDC token with 200 groups has about 11 KB, and a credential can consist of two tokens.
    private const int LengthMax = 32 * 1024;

    /// <summary>Returns the bearer token, or null if the header is missing, repeated or malformed.</summary>
    public static string? GetToken(HttpRequest request)
    {
        var header = request.Headers.Authorization;
        if (header.Count != 1 || !header[0]!.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)) return null;
        var token = header[0]![Scheme.Length..].Trim(' ');
        return token.Length is > 0 and <= LengthMax ? token : null;
    }

    /// <summary>
    /// Computes the SHA-256 hash of a token. Hashes have a fixed length, so they can be compared in constant time.
    /// </summary>
    public static byte[] ComputeHash(string token) => SHA256.HashData(Encoding.UTF8.GetBytes(token));
}
