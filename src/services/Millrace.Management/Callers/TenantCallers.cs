using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;
using Millrace.Management.Responses;

namespace Millrace.Management.Callers;

/// <summary>
/// Authenticates tenants by API key. Keys are read directly from the database, so changes such as revocations take
/// effect immediately.
/// </summary>
internal sealed class TenantCallers(IIdentityFeed feed, WrongKeys wrong, TimeProvider time)
{
    // Uses the sender role so that this reader is not counted as a live edge.
    private static readonly IdentityReader Self = new("management", IdentityRole.Sender);

    private static Problem Missing =>
        Problem.Of(ProblemKinds.KeyMissing) with { Challenge = Bearer.Realm, Closes = true };

    /// <summary>Authenticates the API key and checks that the key has the <c>account</c> scope.</summary>
    public async ValueTask<CallerReading> ReadAsync(HttpContext context)
    {
        if (Bearer.Of(context.Request) is not { } token)
            return CallerReading.Of(Missing);
        var address = context.Connection.RemoteIpAddress;
        if (!ApiKeyText.IsWellFormed(token) || wrong.IsSpent(address)) return Wrong(context);
        try
        {
            return Judge(context, await feed.FindKeyAsync(Self, KeyHash.Of(token), context.RequestAborted));
        }
        catch (IdentityFeedException)
        {
            return CallerReading.Of(Problem.Of(ProblemKinds.DatabaseAway) with
            {
                RetryAfter = TimeSpan.FromSeconds(1),
                Closes = true,
            });
        }
    }

    private CallerReading Judge(HttpContext context, IReadOnlyList<IdentityEntry> found)
    {
        var key = found.OfType<KeyEntry>().FirstOrDefault();
        var tenant = found.OfType<TenantEntry>().FirstOrDefault();
        var isLive = key is { IsRemoved: false } && !(key.ExpiresAt <= time.GetUtcNow())
            && tenant is { IsRemoved: false, State: not TenantState.Deleted };
        if (!isLive) return Wrong(context);
        if (tenant!.State == TenantState.Suspended)
            return CallerReading.Of(Problem.Of(ProblemKinds.TenantSuspended) with { Closes = true });
        return key!.Scopes.HasFlag(KeyScopes.Account)
            ? new(new KnownCaller { Key = key }, null)
            : CallerReading.Of(WithoutScope());
    }

    private CallerReading Wrong(HttpContext context)
    {
        var wait = wrong.Count(context.Connection.RemoteIpAddress);
        return CallerReading.Of(wait == TimeSpan.Zero
            ? Problem.Of(ProblemKinds.KeyUnknown) with { Challenge = Bearer.Invalid, Closes = true }
            : Problem.Of(ProblemKinds.TooManyWrongKeys) with { RetryAfter = wait, Closes = true });
    }

    private static Problem WithoutScope() =>
        Problem.Of(ProblemKinds.ScopeMissing, "This operation requires the 'account' scope.") with
        {
            Challenge = Bearer.Realm + ", error=\"insufficient_scope\", scope=\"account\"",
            Closes = true,
        };
}
