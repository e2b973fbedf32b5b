namespace Millrace.Edge.Http.Problems;

/// <summary>The error types of the endpoints for stored originals.</summary>
internal static class OriginalProblems
{
    public static ProblemKind BadPath { get; } = new(400, "bad-original-path",
        "The path of the original is invalid",
        "Use a path such as photos/a.jpg with at most 1024 bytes of UTF-8, and percent-encode it once in a URL.");

    public static ProblemKind UploadUrlInvalid { get; } = new(403, "upload-url-invalid",
        "The upload URL is invalid", "Use the URL exactly as it was returned, or request a new one.");

    public static ProblemKind UploadUrlExpired { get; } = new(403, "upload-url-expired",
        "The upload URL has expired", "Request a new upload URL.");

    public static ProblemKind StorageLimitExceeded { get; } = new(403, "storage-limit-exceeded",
        "The upload exceeds the storage limit of the tenant's plan", "Delete originals, or ask for a higher limit.");

    public static ProblemKind NotFound { get; } = new(404, "original-not-found",
        "The original was not found", "Check the path, which is case-sensitive, with GET /v1/originals.");

    public static ProblemKind PreconditionFailed { get; } = new(412, "precondition-failed",
        "The original does not meet the If-Match or If-None-Match condition",
        "Get the current ETag with a HEAD request before you retry.");

    public static IReadOnlyList<ProblemKind> All { get; } =
        [BadPath, UploadUrlInvalid, UploadUrlExpired, StorageLimitExceeded, NotFound, PreconditionFailed];
}
