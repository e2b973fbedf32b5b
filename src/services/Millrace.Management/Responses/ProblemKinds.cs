namespace Millrace.Management.Responses;

/// <summary>The catalog of errors returned by the management API.</summary>
internal static class ProblemKinds
{
    public static ProblemKind BadField { get; } = new(400, "bad-field",
        "Invalid field or parameter", "Correct the value and send the request again.");

    public static ProblemKind BadRequest { get; } = new(400, "bad-request",
        "Malformed request", "Send a well-formed HTTP request.");

    public static ProblemKind TokenMissing { get; } = new(401, "token-missing",
        "Missing operator token", "Send an operator token in the header 'Authorization: Bearer TOKEN'.");

    public static ProblemKind TokenUnknown { get; } = new(401, "token-unknown",
        "Invalid operator token", "Check the token. It may be mistyped, revoked or expired.");

    public static ProblemKind KeyMissing { get; } = new(401, "key-missing",
        "Missing API key", "Send an API key in the header 'Authorization: Bearer mr_…'.");

    public static ProblemKind KeyUnknown { get; } = new(401, "key-unknown",
        "Invalid API key", "Check the key. It may be mistyped, revoked or expired.");

    public static ProblemKind SecretUnknown { get; } = new(401, "secret-unknown",
        "Missing or invalid cluster secret",
        "Send a region's feed credential or the cluster secret in the header 'Authorization: Bearer SECRET'.");

    public static ProblemKind RoleMissing { get; } = new(403, "role-missing",
        "Insufficient role", "Use a token that has the required role.");

    public static ProblemKind ScopeMissing { get; } = new(403, "scope-missing",
        "Insufficient API key scope", "Use an API key that has the required scope.");

    public static ProblemKind ScopeEscalation { get; } = new(403, "scope-beyond",
        "Requested scopes exceed the caller's scopes", "Request only scopes that your own API key has.");

    public static ProblemKind TenantSuspended { get; } = new(403, "tenant-suspended",
        "Tenant suspended", "Contact the service operator to resume the tenant. No data has been deleted.");

    public static ProblemKind RegionMismatch { get; } = new(403, "region-mismatch",
        "Feed credential of another region", "Use the credential of the region that Metering:Region names.");

    public static ProblemKind NotFound { get; } = new(404, "not-found",
        "Endpoint not found", "See /docs for the available endpoints.");

    public static ProblemKind ResourceNotFound { get; } = new(404, "thing-not-found",
        "Resource not found", "Check the names and IDs in the URL.");

    public static ProblemKind MethodNotAllowed { get; } = new(405, "method-not-allowed",
        "Method not allowed", "Use one of the methods listed in the Allow header.");

    public static ProblemKind BodyTooSlow { get; } = new(408, "body-too-slow",
        "Request body timed out", "Retry over a faster connection.");

    public static ProblemKind NameTaken { get; } = new(409, "name-taken",
        "Name already in use", "Choose a different name, or update the existing resource.");

    public static ProblemKind NameAmbiguous { get; } = new(409, "name-ambiguous",
        "Ambiguous name", "Use the ID instead of the name.");

    public static ProblemKind SigningPairMissing { get; } = new(409, "signing-pair-missing",
        "The tenant has no signing pair", "Create a signing pair, and send the request again.");

    public static ProblemKind InUse { get; } = new(409, "in-use",
        "Resource in use", "Remove all references to the resource first.");

    public static ProblemKind InvalidState { get; } = new(409, "not-now",
        "Conflict with the current state", "Check the current state of the resource before retrying.");

    public static ProblemKind BillingNotConfigured { get; } = new(409, "billing-not-configured",
        "Billing data not configured", "Ask the operator to give management access to the usage ledger and store.");

    public static ProblemKind PreconditionFailed { get; } = new(412, "changed-meanwhile",
        "Resource was modified", "Fetch the resource again and retry with its current ETag in the If-Match header.");

    public static ProblemKind TooManyBytes { get; } = new(413, "too-many-bytes",
        "Request body too large", "Send a smaller request body.");

    public static ProblemKind UriTooLong { get; } = new(414, "uri-too-long",
        "URL too long", "Use a shorter query string.");

    public static ProblemKind UnsupportedMediaType { get; } = new(415, "unsupported-media-type",
        "Unsupported media type", "Send the body as application/json without a Content-Encoding header.");

    public static ProblemKind LimitReached { get; } = new(422, "too-many",
        "Resource limit reached", "Remove an item that you no longer need, then retry.");

    public static ProblemKind BadIdempotencyKey { get; } = IdempotencyKey.Invalid;

    public static ProblemKind IdempotencyMismatch { get; } = IdempotencyKey.Mismatch;

    public static ProblemKind MatchRequired { get; } = new(428, "match-required",
        "If-Match header required", "Fetch the resource and send its ETag in the If-Match header.");

    public static ProblemKind TooManyWrongKeys { get; } = new(429, "too-many-wrong-keys",
        "Too many failed authentication attempts from this IP address",
        "Check the key or token, and retry after the delay in the Retry-After header.");

    public static ProblemKind TooManyPurges { get; } = new(429, "too-many-purges",
        "Too many purges", "Retry after the delay in the Retry-After header, or purge many images at once by tag.");

    public static ProblemKind TooManyReports { get; } = new(429, "too-many-reports",
        "Too many requests for usage reports or invoices", "Retry after the delay in the Retry-After header.");

    public static ProblemKind HeadersTooLarge { get; } = new(431, "headers-too-large",
        "Request headers too large", "Send fewer or shorter headers.");

    public static ProblemKind InternalError { get; } = new(500, "internal-error",
        "Internal server error", "Retry the request. If the error persists, report it and include the request ID.");

    public static ProblemKind DatabaseUnavailable { get; } = new(503, "database-unavailable",
        "Database unavailable",
        "Retry after the delay in the Retry-After header. The change may already have been applied.");

    public static ProblemKind BillingUnavailable { get; } = new(503, "billing-unavailable",
        "Billing data unavailable", "Retry after the delay in the Retry-After header.");

    /// <summary>All problem kinds, ordered by status code.</summary>
    public static IReadOnlyList<ProblemKind> All { get; } =
    [
        BadField, BadRequest, BadIdempotencyKey,
        TokenMissing, TokenUnknown, KeyMissing, KeyUnknown, SecretUnknown, RoleMissing,
        ScopeMissing, ScopeEscalation, TenantSuspended, RegionMismatch, NotFound, ResourceNotFound, MethodNotAllowed,
        BodyTooSlow, NameTaken, NameAmbiguous, SigningPairMissing, BillingNotConfigured,
        InUse, InvalidState, PreconditionFailed, TooManyBytes, UriTooLong, UnsupportedMediaType, LimitReached,
        IdempotencyMismatch, MatchRequired, TooManyWrongKeys, TooManyPurges, TooManyReports,
        HeadersTooLarge, InternalError, DatabaseUnavailable, BillingUnavailable,
    ];

    /// <summary>Returns the problem kind for a status code generated by ASP.NET Core.</summary>
    public static ProblemKind FromStatus(int status) => status switch
    {
        404 => NotFound,
        _ => All.FirstOrDefault(kind => kind.Status == status && kind != BadField) ?? InternalError,
    };
}
