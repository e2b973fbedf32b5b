using Millrace.Core.Objects;
using Millrace.Core.Originals;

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

    public static ProblemKind TrashLimitExceeded { get; } = new(403, "trash-limit-exceeded",
        "The replacement exceeds the server's limit for a trash",
        "Reduce the trash, or ask the operator to raise Edge:Originals:ReplacedBytesMax.");

    public static ProblemKind NotFound { get; } = new(404, "original-not-found",
        "The original was not found", "Check the path, which is case-sensitive, with GET /v1/originals.");

    public static ProblemKind NotInTrash { get; } = new(404, "trash-entry-not-found",
        "The trash has no such entry",
        "The entry has expired, or was restored or deleted. List the entries with GET /v1/originals:trash.");

    public static ProblemKind PreconditionFailed { get; } = new(412, "precondition-failed",
        "The file does not meet the request's conditions",
        "Get the current ETag with a HEAD request before you retry. For a copy or a move, set overwrite.");

    public static ProblemKind PathErased { get; } = new(409, "path-erased",
        "The path was erased during the request, so the file was not stored",
        "Send the file again only if the erasure was not meant to include it.");

    public static ProblemKind DigestMismatch { get; } = new(400, "digest-mismatch",
        "The body does not match its Content-Digest or Content-MD5 header",
        "Compute the digest of the whole request body, encode it in Base64, and send the file again.");

    public static ProblemKind UploadUrlUsed { get; } = new(403, "upload-url-used",
        "The upload URL has already been used", "Request a new upload URL.");

    public static ProblemKind FormatNotAllowed { get; } = new(415, "format-not-allowed",
        "This upload does not allow the image's format", "Convert the image to an allowed format.");

    public static ProblemKind Undecodable { get; } = new(422, "replacement-undecodable",
        "The server cannot decode the file, so it did not replace the original",
        "Upload the file to a new path. To replace the original anyway, set allowUndecodable (--allow-undecodable).");

    public static ProblemKind ReplacingTooFast { get; } = new(429, "replacing-too-fast",
        "Too many of the tenant's replaced files are waiting to be deleted", "Retry after the time in Retry-After.");

    public static ProblemKind Corrupt { get; } = new(500, "original-corrupt",
        "The stored file is missing or does not match its hash",
        "Upload the original again, or ask the operator to restore it from a backup.");

    public static ProblemKind Archived { get; } = new(409, "object-archived",
        "The stored file has been moved to an archive",
        "Ask the operator to restore it to a storage class that can be read immediately.");

    public static ProblemKind StoreDamaged { get; } = new(500, "store-damaged",
        "Data in the object store is damaged",
        "A retry does not help. Ask the operator to restore a backup. The server's log names the damage.");

    public static ProblemKind WouldExpire { get; } = new(507, "original-would-expire",
        "The file was not stored, because a lifecycle rule of the bucket would delete it",
        "Ask the operator to remove the rule that 'millrace doctor' names, and upload the file again.");

    public static IReadOnlyList<ProblemKind> All { get; } =
    [
        BadPath, DigestMismatch, UploadUrlInvalid, UploadUrlExpired, UploadUrlUsed, StorageLimitExceeded, NotFound,
        NotInTrash, PreconditionFailed, FormatNotAllowed, Undecodable, ReplacingTooFast, Corrupt, TrashLimitExceeded,
        Archived, StoreDamaged, WouldExpire, PathErased, .. TusProblems.All,
    ];

    /// <summary>Returns the error for a store failure that no retry can fix, or null for any other failure.</summary>
    public static Problem? FromLastingFailure(Exception exception) => (exception as ObjectStoreException) switch
    {
        { Fault: ObjectStoreFault.Archived } archived =>
            Problem.Create(Archived, $"The file is in the storage class {archived.StorageClass}."),
        { Fault: ObjectStoreFault.Expiring } => Problem.Create(WouldExpire),
        { DamagedKey: { } key } when OriginalKeys.IsContent(key) => Problem.Create(Corrupt),
        { IsDamage: true } => Problem.Create(StoreDamaged),
        _ => null,
    };
}
