using System.Buffers.Text;
using System.Data.Common;
using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Options;
using Millrace.Management.Store;

namespace Millrace.Management.Operators;

/// <summary>
/// Issues short tokens that replace an OIDC credential in the console's cookie, with the same role and expiration time.
/// Nothing is stored, and every replica accepts them. Thread-safe.
/// </summary>
internal sealed class OidcSessionTokens(
    OidcTokenValidator oidc, SecretEncryptor encryptor, DatabaseConnector database, IOptions<OidcOptions> options,
    TimeProvider time, OidcConsoleClient? console = null)
{
    private const string Prefix = "ms_";

    private volatile string? _binding;

    public static bool IsToken(string text) => text.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Returns a short token for a valid OIDC credential, and any other credential unchanged.</summary>
    /// <exception cref="IOException">The database is unavailable.</exception>
    public async Task<string> ExchangeAsync(string credential, CancellationToken cancellationToken)
    {
        if (await oidc.FindAsync(credential) is not ({ } user, _)) return credential;
        var content = JsonSerializer.SerializeToUtf8Bytes(
            new Content(user.Name, user.Role, user.DisplayName, OidcTokenValidator.GetExpiration(credential)));
        try
        {
            var binding = await GetBindingAsync(cancellationToken);
            return Prefix + Base64Url.EncodeToString(encryptor.Encrypt(content, binding));
        }
        catch (Exception exception) when (exception is DbException or TimeoutException
            or InvalidOperationException { InnerException: DbException })
        {
            throw new IOException("The database is unavailable. Try again later.", exception);
        }
    }

    /// <summary>Returns the operator of a short token, or null if the token is invalid or has expired.</summary>
    public async ValueTask<Operator?> FindAsync(string token, CancellationToken cancellationToken)
    {
        if (options.Value.Issuer.Length == 0) return null;
        var binding = await GetBindingAsync(cancellationToken);
        try
        {
            var content = JsonSerializer.Deserialize<Content>(
                encryptor.Decrypt(Base64Url.DecodeFromChars(token.AsSpan(Prefix.Length)), binding))!;
            return time.GetUtcNow() - options.Value.ClockSkew < content.ExpiresAt
                ? new(content.Name, content.Role) { DisplayName = content.DisplayName }
                : null;
        }
        catch (Exception exception) when (exception is FormatException or InvalidDataException)
        {
            return null;
        }
    }

    // A token is valid only under the settings that granted its role. The random check value exists only in the
    // database, so a copy of the seal file is not enough to create a token.
    private async ValueTask<string> GetBindingAsync(CancellationToken cancellationToken)
    {
        if (_binding is { } known) return known;
        await using var db = database.Open();
        var check = await db.Counter.Select(row => row.SealCheck).SingleAsync(cancellationToken);
        return _binding = JsonSerializer.Serialize(new { check, settings = options.Value, console });
    }

    private sealed record Content(string Name, OperatorRole Role, string? DisplayName, DateTimeOffset ExpiresAt);
}
