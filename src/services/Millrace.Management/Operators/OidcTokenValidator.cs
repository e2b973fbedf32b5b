using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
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
    private const int UserInfosMax = 1_000;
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

    // The UserInfo of each credential, by its hash. Like the claims of a token, it is used until the token expires.
    private readonly ConcurrentDictionary<string, OidcClaims> _userInfo = new(StringComparer.Ordinal);

    /// <summary>Configures validation without contacting the issuer.</summary>
    public OidcTokenValidator(
        IOptions<OidcOptions> options, ILogger<OidcTokenValidator> log, OidcConsoleClient? console = null)
    {
        (_options, _log) = (options.Value, log);
        if (_options.Issuer.Length == 0) return;
        _http = new HttpClient(HttpHandlers.CreateExternal())
        {
            Timeout = TimeLimit,
            MaxResponseContentBufferSize = ResponseBytesMax,
        };
        _parameters = CreateValidationParameters(_options, console?.Id ?? "", _http);
    }

    /// <summary>
    /// Returns the operator that a credential identifies, or null if it is invalid or grants no role, and whether the
    /// issuer has signed it.
    /// </summary>
    /// <param name="credential">
    /// A token. Some issuers omit roles and groups from ID tokens, so a tilde and an access token can follow, with
    /// which the claims are requested from the issuer's UserInfo endpoint.
    /// </param>
    public async ValueTask<(Operator? Operator, bool IsAuthentic)> FindAsync(string credential)
    {
        var tokens = credential.Split('~', 2);
        if (_parameters is null || !_handler.CanReadToken(tokens[0])) return default;
        var result = await _handler.ValidateTokenAsync(tokens[0], _parameters);
        if (!result.IsValid)
        {
            // Log only the exception type, because the message may contain parts of the token.
            LogRefused(result.Exception.GetType().Name);
            return default;
        }
        var claims = Parse(Base64UrlEncoder.DecodeBytes(((JsonWebToken)result.SecurityToken).EncodedPayload));
        if (tokens is not [_, var accessToken]) return (Authorize(claims, claims), true);
        var info = await ReadUserInfoAsync(credential, accessToken);
        return info is not null && info.Subject == claims.Subject ? (Authorize(info, claims), true) : default;
    }

    /// <summary>Returns the expiration time of a valid credential.</summary>
    public static DateTimeOffset GetExpiration(string credential) =>
        new(new JsonWebToken(credential.Split('~')[0]).ValidTo, TimeSpan.Zero);

    public void Dispose() => _http?.Dispose();

    private Operator? Authorize(OidcClaims user, OidcClaims token)
    {
        var unmet = _options.RequiredClaims.Select(entry => entry.Split('=', 2))
            .GroupBy(pair => pair[0], pair => pair[1], StringComparer.Ordinal)
            .FirstOrDefault(claim => !claim.Any(value => token.Has(claim.Key, value) || user.Has(claim.Key, value)));
        if (unmet is not null)
        {
            LogRefused($"the claim '{unmet.Key}' does not match Management:Oidc:RequiredClaims");
            return null;
        }
        var found = user.ToOperator(_options);
        if (found is null && user.HasUnmanagedGoogleAddress(_options))
            LogRefused("the Google account has no 'hd' claim; see Management:Oidc:AllowPersonalGoogleAccounts");
        return found;
    }

    private static OidcClaims Parse(byte[] json) => new(JsonElement.Parse(json));

    private async Task<OidcClaims?> ReadUserInfoAsync(string credential, string accessToken)
    {
        var key = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(credential)));
        if (_userInfo.TryGetValue(key, out var known)) return known;
        try
        {
            var issuer = (OpenIdConnectConfiguration)await _parameters!.ConfigurationManager
                .GetBaseConfigurationAsync(CancellationToken.None);
            using var request = new HttpRequestMessage(HttpMethod.Get, issuer.UserInfoEndpoint);
            request.Headers.Authorization = new("Bearer", accessToken);
            using var response = await _http!.SendAsync(request);
            var info = Parse(await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync());
            if (_userInfo.Count >= UserInfosMax) _userInfo.Clear();
            return _userInfo[key] = info;
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException
            or JsonException or InvalidOperationException or FormatException)
        {
            LogRefused($"the UserInfo request failed with {exception.GetType().Name}");
            return null;
        }
    }

    private static TokenValidationParameters CreateValidationParameters(
        OidcOptions options, string clientId, HttpClient http)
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
            AudienceValidator = (audiences, token, _) => (clientId.Length > 0 && audiences.Contains(clientId))
                || (options.Audience.Length > 0 && MatchesAudience(options.Audience, [.. audiences], token)),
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

    [LoggerMessage(7500, LogLevel.Information, "Rejected an OIDC operator token: {Reason}.")]
    private partial void LogRefused(string reason);
}
