using System.Text.Json;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Protocols;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;
using Millrace.Core.Http;

namespace Millrace.Management.Operators;

/// <summary>
/// Validates operator tokens from an OpenID Connect issuer. Signing keys are fetched on first use and again when a
/// token uses an unknown key. While the issuer is down, tokens signed with cached keys are still accepted.
/// </summary>
internal sealed partial class OidcTokenValidator : IDisposable
{
    private const int ResponseBytesMax = 1 << 20;
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(5);

    // Only asymmetric algorithms are allowed, so that a token cannot be forged from the issuer's public keys.
    private static readonly string[] Algorithms =
    [
        SecurityAlgorithms.RsaSha256, SecurityAlgorithms.RsaSha384, SecurityAlgorithms.RsaSha512,
        SecurityAlgorithms.RsaSsaPssSha256, SecurityAlgorithms.RsaSsaPssSha384, SecurityAlgorithms.RsaSsaPssSha512,
        SecurityAlgorithms.EcdsaSha256, SecurityAlgorithms.EcdsaSha384, SecurityAlgorithms.EcdsaSha512,
    ];

    private readonly OidcOptions _options;
    private readonly ILogger<OidcTokenValidator> _log;
    private readonly JsonWebTokenHandler _handler = new() { MapInboundClaims = false };
    private readonly TokenValidationParameters? _parameters;
    private readonly HttpClient? _http;

    /// <summary>Configures validation without contacting the issuer.</summary>
    public OidcTokenValidator(IOptions<OidcOptions> options, ILogger<OidcTokenValidator> log)
    {
        (_options, _log) = (options.Value, log);
        if (_options.Issuer.Length == 0) return;
        _http = new HttpClient(HttpHandlers.CreateExternal())
        {
            Timeout = TimeLimit,
            MaxResponseContentBufferSize = ResponseBytesMax,
        };
        _parameters = CreateValidationParameters(_options, _http);
    }

    /// <summary>
    /// Returns the operator that a token identifies, or null if the token is invalid or grants no role.
    /// </summary>
    public async ValueTask<Operator?> FindAsync(string token)
    {
        if (_parameters is null || !_handler.CanReadToken(token)) return null;
        var result = await _handler.ValidateTokenAsync(token, _parameters);
        if (!result.IsValid)
        {
            // Log only the exception type, because the message may contain parts of the token.
            LogRefused(result.Exception.GetType().Name);
            return null;
        }
        var jwt = (JsonWebToken)result.SecurityToken;
        return GetRole(jwt) is { } role && jwt.Subject is { Length: > 0 and <= 128 } subject
            ? new Operator("oidc:" + subject, role)
            : null;
    }

    public void Dispose() => _http?.Dispose();

    private static TokenValidationParameters CreateValidationParameters(OidcOptions options, HttpClient http)
    {
        var issuer = options.Issuer.TrimEnd('/');
        var documents = new HttpDocumentRetriever(http)
        {
            RequireHttps = issuer.StartsWith("https:", StringComparison.OrdinalIgnoreCase),
        };
        return new TokenValidationParameters
        {
            ConfigurationManager = new ConfigurationManager<OpenIdConnectConfiguration>(
                issuer + "/.well-known/openid-configuration", new OpenIdConnectConfigurationRetriever(), documents)
            {
                // Prevents untrusted tokens from triggering a request to the issuer on every call.
                RefreshInterval = TimeSpan.FromSeconds(5),
            },
            ValidIssuer = options.Issuer,
            AudienceValidator = (audiences, token, _) => MatchesAudience(options.Audience, [.. audiences], token),
            ValidAlgorithms = Algorithms,
            ClockSkew = options.ClockSkew,
            RequireExpirationTime = true,
            RequireSignedTokens = true,
            ValidateIssuerSigningKey = true,
        };
    }

    // Amazon Cognito access tokens have a client_id claim instead of an audience.
    private static bool MatchesAudience(string audience, string[] audiences, SecurityToken token) =>
        audiences.Length > 0
        ? audiences.Contains(audience)
        : ((JsonWebToken)token).TryGetPayloadValue<string>("client_id", out var client) && client == audience;

    // Returns the highest role listed in the token.
    private OperatorRole? GetRole(JsonWebToken token)
    {
        var names = GetRoleNames(token);
        if (names.Contains(_options.Owner)) return OperatorRole.Owner;
        if (names.Contains(_options.Operator)) return OperatorRole.Operator;
        return names.Contains(_options.Viewer) ? OperatorRole.Viewer : null;
    }

    private List<string?> GetRoleNames(JsonWebToken token)
    {
        using var payload = JsonDocument.Parse(Base64UrlEncoder.DecodeBytes(token.EncodedPayload));
        return FindClaim(payload.RootElement, _options.RolesClaim) switch
        {
            { ValueKind: JsonValueKind.String } value => [value.GetString()],
            { ValueKind: JsonValueKind.Array } value => [.. value.EnumerateArray()
                .Where(one => one.ValueKind == JsonValueKind.String).Select(one => one.GetString())],
            _ => [],
        };
    }

    // A claim name can contain dots (Auth0 uses URLs), so try the longest literal name before treating dots as a path.
    private static JsonElement? FindClaim(JsonElement claims, string path)
    {
        if (claims.ValueKind != JsonValueKind.Object) return null;
        if (claims.TryGetProperty(path, out var value)) return value;
        for (var dot = path.LastIndexOf('.'); dot > 0; dot = path.LastIndexOf('.', dot - 1))
        {
            if (claims.TryGetProperty(path[..dot], out var inner) && FindClaim(inner, path[(dot + 1)..]) is { } found)
                return found;
        }
        return null;
    }

    [LoggerMessage(7500, LogLevel.Information, "Rejected an OIDC operator token: {Reason}.")]
    private partial void LogRefused(string reason);
}
