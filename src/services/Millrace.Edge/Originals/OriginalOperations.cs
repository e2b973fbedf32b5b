using Microsoft.OpenApi;
using Millrace.Core.Api;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Preparation;
using Millrace.Edge.UploadEvents;
using Millrace.Originals;
using static Millrace.Web.OpenApi.Schemas;

namespace Millrace.Edge.Originals;

/// <summary>The operations on stored originals.</summary>
internal static class OriginalOperations
{
    public const string Removal = "Whether to remove the location from the file's metadata. Default: false.";

    public const string Undecodable =
        "Whether a file that the server cannot decode may replace an original. Default: false.";

    public const string UploadBody = "The image, or a multipart form with one file under any field name.";

    private static readonly ProblemKind[] CommonProblems =
    [
        ProblemKinds.BadParameter, ProblemKinds.TenantSuspended, ProblemKinds.RegionNotAllowed,
        ProblemKinds.RateLimited, ProblemKinds.StoreUnavailable, OriginalProblems.StoreDamaged,
    ];

    private static readonly ProblemKind[] KeyProblems =
        [ProblemKinds.KeyMissing, ProblemKinds.KeyUnknown, ProblemKinds.ScopeMissing];

    private static readonly ProblemKind[] LookupProblems =
        [.. KeyProblems, OriginalProblems.BadPath, OriginalProblems.NotFound, OriginalProblems.PreconditionFailed];

    private static readonly ProblemKind[] UploadProblems =
    [
        ProblemKinds.EmptyBody, ProblemKinds.LaneNotAllowed, OriginalProblems.StorageLimitExceeded,
        OriginalProblems.PreconditionFailed, ProblemKinds.TooManyBytes, ProblemKinds.UnsupportedMediaType,
        ProblemKinds.UnsupportedFormat, ProblemKinds.Damaged, ProblemKinds.TooManyPixels,
        OriginalProblems.DigestMismatch, OriginalProblems.FormatNotAllowed, OriginalProblems.ReplacingTooFast,
        OriginalProblems.Undecodable, ProblemKinds.QueueFull, ProblemKinds.QueueDeadline, ProblemKinds.QueueUnavailable,
        ProblemKinds.NoKernel, ProblemKinds.WorkerLost, ProblemKinds.Held, ProblemKinds.TooManyFrames,
        OriginalProblems.TrashLimitExceeded, ProblemKinds.StoreFull, ProblemKinds.BadMultipart,
        OriginalProblems.WouldExpire,
    ];

    private static readonly Response[] Stored =
    [
        Found(200, "The original was replaced.") with { Type = typeof(OriginalDto) },
        Found(201, "The original was created.") with { Type = typeof(OriginalDto) },
    ];

    private static readonly Response NotModified = Found(304, "The original matches If-None-Match.");

    public static Operation Put => new("putOriginal", "Store or replace an original", Stored)
    {
        Parameters =
        [
            DescribePath(), Query(UploadRules.RemoveLocationName, Removal, Flag(Removal)),
            Query(OriginalEndpoint.AllowUndecodableName, Undecodable, Flag(Undecodable)),
            Query(UploadFollowUp.WebhookField, UploadFollowUp.WebhookText),
            Query(UploadFollowUp.ContextField, UploadFollowUp.ContextText),
            Query(PreparedUrls.Field, UploadFollowUp.PrepareText + " Separate the entries with commas."),
            .. DescribeUploadHeaders(),
        ],
        Body = document => new() { Required = true, Description = UploadBody, Content = DescribeFile(document) },
        Problems =
        [
            .. KeyProblems, OriginalProblems.BadPath, OriginalProblems.PathErased, .. UploadProblems, .. CommonProblems,
        ],
    };

    public static Operation PutSigned => new("putSignedUpload", "Upload an original to a signed URL", Stored)
    {
        Parameters =
        [
            Query(UploadAuthorizer.Token, "The token in the URL that signOriginalUpload returned.", isRequired: true),
            .. DescribeUploadHeaders(),
        ],
        Body = Put.Body,
        Problems =
        [
            OriginalProblems.UploadUrlInvalid, OriginalProblems.UploadUrlExpired, OriginalProblems.UploadUrlUsed,
            .. UploadProblems, .. CommonProblems,
        ],
    };

    public static Operation Prepare => new(
        "prepareOriginal", "Cache the results of an original's image URLs",
        new Response(200, "Every entry is cached or has failed.", typeof(PreparationDto)),
        new Response(202, "Conversions are still running.", typeof(PreparationDto)))
    {
        Description = "Also requires the convert scope. Each result that is not cached counts as a conversion.",
        Problems =
        [
            .. KeyProblems, OriginalProblems.BadPath, OriginalProblems.NotFound, ProblemKinds.LaneNotAllowed,
            ProblemKinds.JobsOpenLimited, ProblemKinds.QueueFull, ProblemKinds.QueueUnavailable, .. CommonProblems,
        ],
    };

    public static Operation Preview => new(
        "previewOriginal", "Get a cached preview of an original",
        Found(200, "A WebP image.") with { Content = DescribeFile }, Found(304, "The preview matches If-None-Match."))
    {
        Description = "Also requires the convert scope. A cache miss counts as a conversion.",
        Parameters =
        [
            Query("path", "The path of the original. Required unless there is an id."),
            Query("id", "The ID of an entry in the trash, instead of a path. Its preview is not cached."),
            Query("size", "small (cropped to 400 × 300 pixels, the default) or large (within 1600 × 1200 pixels)."),
        ],
        Problems =
        [
            .. KeyProblems, OriginalProblems.BadPath, OriginalProblems.NotFound, OriginalProblems.NotInTrash,
            ProblemKinds.BudgetExceeded, .. CommonProblems,
        ],
    };

    public static Operation Get => Lookup(
        "getOriginal", "Download an original",
        Found(200, "The file as it was uploaded.") with { Content = DescribeFile },
        Found(206, "The part of the file that the Range header selects.") with { Content = DescribeFile },
        NotModified) with
    {
        Problems = [.. LookupProblems, OriginalProblems.Corrupt, OriginalProblems.Archived, .. CommonProblems],
    };

    public static Operation Head => Lookup(
        "headOriginal", "Get the size, type and ETag of an original", Found(200, "The original exists."), NotModified);

    public static Operation Delete => Lookup(
        "deleteOriginal", "Move an original to the trash, and delete its cached images",
        new Response(204, "The original was deleted."));

    public static Operation ListOriginals => new(
        "listOriginals", "List originals in the order of their paths",
        new Response(200, "A page of originals.", typeof(OriginalPageDto)))
    {
        Parameters =
        [
            Query("prefix", "The text with which the paths must start. It does not have to end in a slash. If no path "
                + "starts with it, its composed Unicode form (NFC) is used."),
            Query("delimiter", "A slash lists each folder below the prefix as one entry of 'folders'."),
            Query("search", "Text in the name of a file or folder, ignoring case and accents. A request examines at "
                + $"most {OriginalQuery.ExaminedMax} paths, so a page can be empty although more pages follow."),
            .. TimeRange.Describe("modification"), .. OriginalListEndpoint.Pages.Describe("entries"),
        ],
        Problems = [.. KeyProblems, .. CommonProblems],
    };

    public static Operation Sign => new(
        "signOriginalUpload", "Create a URL to which a browser can upload an original",
        new Response(200, "The signed URL.", typeof(SignedUploadDto)))
    {
        Problems = [.. KeyProblems, OriginalProblems.BadPath, .. CommonProblems],
    };

    public static Operation Copy => new("copyOriginal", "Copy an original, or store an image from a URL", Stored)
    {
        Parameters = [.. DescribeConditions(), DescribeIdempotencyKey()],
        Problems = [.. ProblemKinds.ForNamedSource, .. Put.Problems],
    };

    public static Operation Move => new("moveOriginal", "Give an original another path, atomically", Stored)
    {
        Parameters = [.. DescribeConditions(), DescribeIdempotencyKey()],
        Problems =
        [
            .. LookupProblems, ProblemKinds.LaneNotAllowed, ProblemKinds.IdempotencyMismatch,
            OriginalProblems.ReplacingTooFast, OriginalProblems.TrashLimitExceeded, ProblemKinds.StoreFull,
            OriginalProblems.Corrupt, OriginalProblems.WouldExpire, .. CommonProblems,
        ],
    };

    public static Operation DeletePrefix => new(
        "deleteOriginals", $"Delete up to {OriginalWriter.DeletionsMax} originals whose paths start with a prefix",
        new Response(200, "The number of deleted originals.", typeof(OriginalDeletionDto)))
    {
        Problems = [.. KeyProblems, .. CommonProblems],
    };

    public static Operation SetFocalPoint => new(
        "setFocalPoint", "Set or remove the point that the crops of an original keep in view",
        Found(200, "The original, whose ETag is unchanged.") with { Type = typeof(OriginalDto) })
    {
        Parameters = DescribeConditions(),
        Problems = [.. LookupProblems, .. CommonProblems],
    };

    private static Operation Lookup(string name, string summary, params Response[] responses) =>
        new(name, summary, responses)
        {
            Parameters = [DescribePath(), .. DescribeConditions()],
            Problems = [.. LookupProblems, .. CommonProblems],
        };

    private static Response Found(int status, string description) =>
        new(status, description) { Headers = [("ETag", "The file's entity tag.")] };

    private static Dictionary<string, IOpenApiMediaType> DescribeFile(OpenApiDocument _) =>
        FileContent("application/octet-stream", "image/*");

    private static OpenApiParameter DescribePath() => InPath(
        "path", "The path, such as photos/a.jpg. At most 1024 bytes of UTF-8. A slash may be encoded as %2F.");

    private static OpenApiParameter[] DescribeConditions() =>
    [
        Header("If-Match", "ETags of which the current original must have one, or * if it must exist."),
        Header("If-None-Match", "ETags that the current original must not have, or * if it must not exist."),
        Header("If-Unmodified-Since", "The latest allowed modification time. If-Match takes precedence."),
    ];

    private static OpenApiParameter[] DescribeUploadHeaders() =>
    [
        .. DescribeConditions(),
        Header("Content-Digest", "The sha-256 or sha-512 digest of the request body (RFC 9530)."),
        Header("Content-MD5", "The MD5 digest of the request body, in Base64."),
        DescribeIdempotencyKey(),
    ];

    private static OpenApiParameter DescribeIdempotencyKey() =>
        Header("Idempotency-Key", "A unique value. A retry with the same value and file does not fail its conditions.");
}
