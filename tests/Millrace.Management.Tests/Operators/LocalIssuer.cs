using System.Security.Cryptography;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using Millrace.Engines;

namespace Millrace.Management.Tests.Operators;

/// <summary>
/// An OpenID Connect issuer on loopback. Serves discovery and signing keys, and issues tokens with arbitrary claims.
/// </summary>
internal sealed class LocalIssuer : StubServer
{
    public const string Audience = "millrace-management";

    private static readonly string[] DefaultRoles = ["millrace-operator", "other"];

    private RSA _key = RSA.Create(2048);
    private string _keyId = "first";
    private int _asked;

    private LocalIssuer()
    {
        App.MapGet("/.well-known/openid-configuration", (RequestDelegate)DiscoverAsync);
        App.MapGet("/keys", (RequestDelegate)KeysAsync);
    }

    /// <summary>Number of times the signing keys were fetched.</summary>
    public int KeyFetchCount => Volatile.Read(ref _asked);

    public static Task<LocalIssuer> StartAsync() => ListenAsync(new LocalIssuer());

    /// <summary>Switches to a new signing key.</summary>
    public void Rotate(string keyId) => (_key, _keyId) = (RSA.Create(2048), keyId);

    /// <summary>Creates a token. The defaults produce a valid operator token.</summary>
    public string Token(
        object? roles = null, string? audience = null, string? issuer = null, DateTime? expires = null,
        SigningCredentials? credentials = null, string rolesClaim = "roles", string subject = "anna",
        string? client = null)
    {
        var now = TimeProvider.System.GetUtcNow().UtcDateTime;
        return new JsonWebTokenHandler().CreateToken(new SecurityTokenDescriptor
        {
            Issuer = issuer ?? Address,
            Audience = client is null ? audience ?? Audience : null,
            NotBefore = (expires ?? now) - TimeSpan.FromMinutes(10),
            IssuedAt = (expires ?? now) - TimeSpan.FromMinutes(10),
            Expires = expires ?? now + TimeSpan.FromMinutes(5),
            Claims = new Dictionary<string, object>
            {
                ["sub"] = subject,
                [rolesClaim] = roles ?? DefaultRoles,
                ["client_id"] = client ?? "anybody",
            },
            SigningCredentials = credentials ?? Credentials(_key, _keyId),
        });
    }

    public static SigningCredentials Credentials(RSA key, string keyId) =>
        new(new RsaSecurityKey(key) { KeyId = keyId }, SecurityAlgorithms.RsaSha256);

    /// <summary>Returns the public key as an HMAC secret, as used in the algorithm confusion attack.</summary>
    public SigningCredentials PublicKeyAsSecret() => new(
        new SymmetricSecurityKey(_key.ExportSubjectPublicKeyInfo()) { KeyId = _keyId }, SecurityAlgorithms.HmacSha256);

    private Task DiscoverAsync(HttpContext context) => WriteAsync(context, new Dictionary<string, object>
    {
        ["issuer"] = Address,
        ["jwks_uri"] = Address + "/keys",
    });

    private Task KeysAsync(HttpContext context)
    {
        Interlocked.Increment(ref _asked);
        var key = _key.ExportParameters(includePrivateParameters: false);
        return WriteAsync(context, new Dictionary<string, object>
        {
            ["keys"] = new[]
            {
                new Dictionary<string, string>
                {
                    ["kty"] = "RSA",
                    ["use"] = "sig",
                    ["kid"] = _keyId,
                    ["n"] = Base64UrlEncoder.Encode(key.Modulus),
                    ["e"] = Base64UrlEncoder.Encode(key.Exponent),
                },
            },
        });
    }

    private static Task WriteAsync(HttpContext context, object json)
    {
        context.Response.ContentType = "application/json";
        return context.Response.WriteAsync(JsonSerializer.Serialize(json), context.RequestAborted);
    }
}
