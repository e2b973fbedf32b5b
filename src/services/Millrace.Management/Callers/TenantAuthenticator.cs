using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;
using Millrace.Management.Responses;

namespace Millrace.Management.Callers;

/// <summary>
/// Authenticates tenants by API key. Keys are read directly from the database, so changes such as revocations take
/// effect immediately.
/// </summary>
internal sealed class TenantAuthenticator(IIdentityFeed feed, InvalidKeyLimiter wrong, TimeProvider time)
{
    // Reads the feed with the webhook sender role, so that the management service is not counted as a running edge.
    private static readonly IdentityReader Self = new("management", IdentityRole.Sender);

    private static Problem MissingKeyProblem =>
        Problem.Create(ProblemKinds.KeyMissing) with { Challenge = Bearer.Realm, ClosesConnection = true };

    /// <summary>Authenticates the API key and checks that the key has the scope that the policy requires.</summary>
    public async ValueTask<Result<ManagementCaller, Problem>> AuthenticateAsync(
        HttpContext context, AccessPolicy access)
    {
        if (Bearer.GetToken(context.Request) is not { } token) return MissingKeyProblem;
        var address = context.Connection.RemoteIpAddress;
        if (!ApiKeyFormat.IsWellFormed(token) || wrong.IsExhausted(address)) return RejectInvalidKey(context);
        try
        {
            var found = await feed.FindKeyAsync(Self, KeyHash.Compute(token), context.RequestAborted);
            return Authorize(context, found, access.AcceptsAnyScope ? KeyScopes.All.Expand() : KeyScopes.Account);
        }
        catch (IdentityFeedException)
        {
            return Problem.Create(ProblemKinds.DatabaseUnavailable) with
            {
                RetryAfter = TimeSpan.FromSeconds(1),
                ClosesConnection = true,
            };
        }
    }

    private Result<ManagementCaller, Problem> Authorize(
        HttpContext context, IReadOnlyList<IdentityEntry> found, KeyScopes accepted)
    {
        var key = found.OfType<KeyEntry>().FirstOrDefault();
        var tenant = found.OfType<TenantEntry>().FirstOrDefault();
        var isLive = key is { IsRemoved: false } && !(key.ExpiresAt <= time.GetUtcNow())
            && tenant is { IsRemoved: false, State: not TenantState.Deleted };
        if (!isLive) return RejectInvalidKey(context);
        if (tenant!.State == TenantState.Suspended)
            return Problem.Create(ProblemKinds.TenantSuspended) with { ClosesConnection = true };
        return (key!.Scopes & accepted) != 0 ? new ManagementCaller { Key = key } : CreateMissingScopeProblem();
    }

    private Problem RejectInvalidKey(HttpContext context)
    {
        var wait = wrong.Record(context.Connection.RemoteIpAddress);
        return wait == TimeSpan.Zero
            ? Problem.Create(ProblemKinds.KeyUnknown) with { Challenge = Bearer.Invalid, ClosesConnection = true }
            : Problem.Create(ProblemKinds.TooManyWrongKeys) with { RetryAfter = wait, ClosesConnection = true };
    }

    private static Problem CreateMissingScopeProblem() =>
        Problem.Create(ProblemKinds.ScopeMissing, "This operation requires the 'account' scope.") with
        {
            Challenge = Bearer.Realm + ", error=\"insufficient_scope\", scope=\"account\"",
            ClosesConnection = true,
        };
}
