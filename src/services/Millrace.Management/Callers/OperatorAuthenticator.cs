using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Management.Operators;
using Millrace.Management.Responses;

namespace Millrace.Management.Callers;

/// <summary>
/// Authenticates operators by a token stored in the database, the owner token file, or an OIDC token.
/// </summary>
internal sealed class OperatorAuthenticator
{
    private readonly OperatorTokens _tokens;
    private readonly OidcTokenValidator _oidc;
    private readonly OidcSessionTokens _sessions;
    private readonly InvalidKeyLimiter _wrong;
    private readonly byte[]? _owner;

    /// <summary>Reads the owner token file, if one is configured.</summary>
    public OperatorAuthenticator(
        OperatorTokens tokens, OidcTokenValidator oidc, OidcSessionTokens sessions, InvalidKeyLimiter wrong,
        IOptions<CallerOptions> options)
    {
        (_tokens, _oidc, _sessions, _wrong) = (tokens, oidc, sessions, wrong);
        var file = options.Value.OwnerFile;
        if (file.Length > 0) _owner = Bearer.ComputeHash(CallerSecretFiles.Read(file));
    }

    /// <summary>Authenticates the operator and checks that the operator has at least the given role.</summary>
    public async ValueTask<Result<ManagementCaller, Problem>> AuthenticateAsync(HttpContext context, OperatorRole least)
    {
        if (Bearer.GetToken(context.Request) is not { } token) return CreateMissingTokenProblem();
        var (found, isAuthentic) = _wrong.IsExhausted(context.Connection.RemoteIpAddress)
            ? default
            : await FindAsync(token, context.RequestAborted);
        if (found is null) return RejectInvalidToken(context, isAuthentic);
        if (found.Role >= least) return new ManagementCaller { Operator = found };
        return Problem.Create(ProblemKinds.RoleMissing, $"This operation requires the '{least.Name()}' role.") with
        {
            Challenge = Bearer.Realm + ", error=\"insufficient_scope\"",
            ClosesConnection = true,
        };
    }

    private async ValueTask<(Operator? Operator, bool IsAuthentic)> FindAsync(
        string token, CancellationToken cancellationToken)
    {
        var hash = Bearer.ComputeHash(token);
        if (_owner is not null && CryptographicOperations.FixedTimeEquals(hash, _owner))
            return (new Operator("token:owner-file", OperatorRole.Owner), true);
        if (OperatorTokens.IsToken(token)) return (await _tokens.FindAsync(token, cancellationToken), false);
        if (OidcSessionTokens.IsToken(token)) return (await _sessions.FindAsync(token, cancellationToken), false);
        return await _oidc.FindAsync(token);
    }

    private static Problem CreateMissingTokenProblem() =>
        Problem.Create(ProblemKinds.TokenMissing) with { Challenge = Bearer.Realm, ClosesConnection = true };

    // A genuine token without a role is not a guess. The console tries several tokens for one sign-in.
    private Problem RejectInvalidToken(HttpContext context, bool isAuthentic)
    {
        var wait = isAuthentic ? TimeSpan.Zero : _wrong.Record(context.Connection.RemoteIpAddress);
        return wait == TimeSpan.Zero
            ? Problem.Create(ProblemKinds.TokenUnknown) with { Challenge = Bearer.Invalid, ClosesConnection = true }
            : Problem.Create(ProblemKinds.TooManyWrongKeys) with { RetryAfter = wait, ClosesConnection = true };
    }
}
