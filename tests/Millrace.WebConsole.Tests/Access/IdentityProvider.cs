using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Millrace.WebConsole.Tests.Access;

/// <summary>An OpenID Connect provider that signs in one user without asking, and requires PKCE.</summary>
internal sealed class IdentityProvider : IAsyncDisposable
{
    public const string ClientId = "console";
    public const string Audience = "millrace";

    private readonly RSA _rsa = RSA.Create(2048);
    private readonly WebApplication _app;
    private (string Nonce, string Challenge) _pending;

    public IdentityProvider()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrel().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRoutingCore();
        _app = builder.Build();
        _app.MapGet("/.well-known/openid-configuration", () => new Dictionary<string, string>
        {
            ["issuer"] = Issuer,
            ["authorization_endpoint"] = Issuer + "/authorize",
            ["token_endpoint"] = Issuer + "/token",
            ["jwks_uri"] = Issuer + "/keys",
        });
        var key = _rsa.ExportParameters(includePrivateParameters: false);
        var (n, e) = (Base64Url.EncodeToString(key.Modulus), Base64Url.EncodeToString(key.Exponent));
        _app.MapGet("/keys", () => new { keys = new[] { new { kty = "RSA", kid = "one", n, e } } });
        _app.MapGet("/authorize", Authorize);
        _app.MapPost("/token", RedeemAsync);
    }

    /// <summary>The issuer's URL. Its host is another site than 127.0.0.1, as a real provider's is.</summary>
    public string Issuer => _app.Urls.Single().Replace("127.0.0.1", "localhost", StringComparison.Ordinal);

    /// <summary>The role claim of the next token.</summary>
    public string Role { get; set; } = "";

    public Task StartAsync() => _app.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        _rsa.Dispose();
    }

    // A page instead of a redirect makes the return to the console a cross-site navigation.
    private IResult Authorize(HttpRequest request)
    {
        _pending = (request.Query["nonce"]!, request.Query["code_challenge"]!);
        var callback = QueryHelpers.AddQueryString(request.Query["redirect_uri"]!,
            new Dictionary<string, string?> { ["code"] = "code", ["state"] = request.Query["state"] });
        request.HttpContext.Response.Headers["Refresh"] = "0; url=" + callback;
        return Results.Content("<link rel=icon href=data:,>", "text/html");
    }

    private async Task<IResult> RedeemAsync(HttpRequest request)
    {
        var verifier = (await request.ReadFormAsync())["code_verifier"].ToString();
        return Base64Url.EncodeToString(SHA256.HashData(Encoding.ASCII.GetBytes(verifier))) != _pending.Challenge
            ? Results.BadRequest(new { error = "invalid_grant" })
            : Results.Json(new Dictionary<string, string>
            {
                ["token_type"] = "Bearer",
                ["id_token"] = CreateToken(ClientId, "nonce", _pending.Nonce),
                ["access_token"] = CreateToken(Audience, "roles", Role),
            });
    }

    private string CreateToken(string audience, string claim, string value) => new JsonWebTokenHandler().CreateToken(
        new SecurityTokenDescriptor
        {
            Issuer = Issuer,
            Audience = audience,
            Claims = new Dictionary<string, object> { ["sub"] = "olga", [claim] = value },
            SigningCredentials = new(new RsaSecurityKey(_rsa) { KeyId = "one" }, SecurityAlgorithms.RsaSha256),
        });
}
