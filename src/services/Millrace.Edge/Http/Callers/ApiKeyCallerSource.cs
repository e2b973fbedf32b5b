using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Millrace.Core.Identity;
using Millrace.Edge.Http.Problems;
using Millrace.Identity.Following;

namespace Millrace.Edge.Http.Callers;

/// <summary>
/// Authenticates callers by validating the format of the API key, hashing the key and looking up the hash in the local
/// table. The management service is queried only for well-formed keys that are not in the table. The plaintext key
/// never leaves this class.
/// </summary>
internal sealed class ApiKeyCallerSource(
    IdentityCache known, CredentialRetirement retirement, KeyLookup inquiry, InvalidKeyLimiter wrong,
    KeyMetrics metrics, TimeProvider time) : ICallerSource
{
    private const string Scheme = "Bearer ";
    private const string Realm = "Bearer realm=\"millrace\"";
    private const string InvalidToken = Realm + ", error=\"invalid_token\"";

    public ValueTask<Result<Caller, Problem>> ReadAsync(HttpContext context)
    {
        var header = context.Request.Headers.Authorization;
        if (!IsBearer(header)) return new(Reject("missing", Missing()));
        if (GetKeyHash(context, header[0]!) is not { } hash) return new(RejectInvalidKey(context, "malformed"));
        return ReadAsync(context, hash);
    }

    /// <summary>Returns the hash of the key with which a request has been authenticated.</summary>
    public static KeyHash GetKeyHash(HttpContext context) =>
        GetKeyHash(context, context.Request.Headers.Authorization[0]!)!.Value;

    /// <summary>Returns the owner of a key, or an authentication error.</summary>
    public ValueTask<Result<Caller, Problem>> ReadAsync(HttpContext context, KeyHash hash)
    {
        if (retirement.IsRetired) return new(Reject("unavailable", Unavailable(CredentialRetirement.Reason)));
        if (known.UsableTable is not { } table) return new(Reject("unavailable", Unavailable()));
        var finding = table.Find(hash, time.GetUtcNow());
        return finding.Standing == KeyStatus.Absent ? LookUpAsync(context, hash) : new(Evaluate(context, finding));
    }

    private async ValueTask<Result<Caller, Problem>> LookUpAsync(HttpContext context, KeyHash hash)
    {
        // Do not query the management service for an IP address that has sent too many invalid keys.
        if (wrong.IsExhausted(context.Connection.RemoteIpAddress)) return RejectInvalidKey(context, "unknown");
        await inquiry.LookUpAsync(hash, context.RequestAborted);
        return known.UsableTable is { } table
            ? Evaluate(context, table.Find(hash, time.GetUtcNow()))
            : Reject("unavailable", Unavailable());
    }

    private Result<Caller, Problem> Evaluate(HttpContext context, KeyLookupResult finding)
    {
        switch (finding.Standing)
        {
            case KeyStatus.Live:
                metrics.Checked("live");
                return finding.Caller;
            case KeyStatus.Suspended:
                return Reject(
                    "suspended", Problem.Create(ProblemKinds.TenantSuspended) with { ClosesConnection = true });
            case KeyStatus.Void:
                return RejectInvalidKey(context, "void");
            default:
                return RejectInvalidKey(context, "unknown");
        }
    }

    // Only invalid keys are throttled. Valid keys from the same IP address still work, because many clients can share
    // one address.
    private Problem RejectInvalidKey(HttpContext context, string outcome)
    {
        var wait = wrong.Record(context.Connection.RemoteIpAddress);
        return wait == TimeSpan.Zero
            ? Reject(outcome,
                Problem.Create(ProblemKinds.KeyUnknown) with { Challenge = InvalidToken, ClosesConnection = true })
            : Reject("slowed",
                Problem.Create(ProblemKinds.TooManyWrongKeys) with { RetryAfter = wait, ClosesConnection = true });
    }

    private Problem Reject(string outcome, Problem problem)
    {
        metrics.Checked(outcome);
        return problem;
    }

    private static KeyHash? GetKeyHash(HttpContext context, string header)
    {
        // HTTP/2 runs concurrent requests on one connection, and the connection's items are not thread-safe.
        var items = HttpProtocol.IsHttp11(context.Request.Protocol)
            ? context.Features.Get<IConnectionItemsFeature>()?.Items
            : null;
        if (items is not null && items.TryGetValue(CachedKeyHash.Item, out var item)
            && item is CachedKeyHash seen && ReferenceEquals(seen.Header, header))
        {
            return seen.Hash;
        }
        var key = header.AsSpan(Scheme.Length).Trim(' ');
        if (!ApiKeyFormat.IsWellFormed(key)) return null;
        var hash = KeyHash.Compute(key);
        if (items is not null) items[CachedKeyHash.Item] = new CachedKeyHash(header, hash);
        return hash;
    }

    private static bool IsBearer(StringValues header) =>
        header.Count == 1 && header[0]!.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase);

    private static Problem Missing() =>
        Problem.Create(ProblemKinds.KeyMissing) with { Challenge = Realm, ClosesConnection = true };

    private static Problem Unavailable(string why = "") => Problem.Create(ProblemKinds.IdentityUnavailable, why) with
    {
        RetryAfter = TimeSpan.FromSeconds(1),
        ClosesConnection = true,
    };

    /// <summary>
    /// Caches the most recent key hash per connection. Kestrel reuses the same string instance when a header value
    /// repeats, so a reference comparison skips format validation and hashing, which are most of the cost of
    /// authentication.
    /// </summary>
    private sealed record CachedKeyHash(string Header, KeyHash Hash)
    {
        public static readonly object Item = new();

        // Prevents the key from appearing in logs.
        public override string ToString() => nameof(CachedKeyHash);
    }
}
