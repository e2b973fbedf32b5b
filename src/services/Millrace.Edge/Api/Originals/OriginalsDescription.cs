using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Millrace.Edge.Http.Problems;
using Millrace.Web.OpenApi;
using static Millrace.Web.OpenApi.Schemas;

namespace Millrace.Edge.Api.Originals;

/// <summary>Adds the endpoints for stored originals to the OpenAPI document.</summary>
internal sealed class OriginalsDescription : IOpenApiDocumentTransformer
{
    private const string One = OriginalRequest.Path + "/{path}";
    private const string Removal = "Whether to remove the location from the file's metadata. Default: false.";

    private static readonly ProblemKind[] CommonProblems =
    [
        ProblemKinds.BadParameter, ProblemKinds.TenantSuspended, ProblemKinds.RegionNotAllowed,
        ProblemKinds.RateLimited, ProblemKinds.StoreUnavailable,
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
    ];

    public Task TransformAsync(
        OpenApiDocument document, OpenApiDocumentTransformerContext context, CancellationToken cancellationToken)
    {
        var original = document.AddSchema("Original", DescribeOriginal());
        AddUploads(document, original);
        AddLookups(document);
        AddList(document, original);
        AddSigning(document);
        return Task.CompletedTask;
    }

    private static void AddUploads(OpenApiDocument document, IOpenApiSchema original)
    {
        var put = Create(
            document, "putOriginal", "Store or replace an original",
            [DescribePath(), Query(UploadRules.RemoveLocationName, Removal, Flag(Removal)), .. DescribeUploadHeaders()],
            DescribeStored(original), [.. KeyProblems, OriginalProblems.BadPath, .. UploadProblems]);
        var token = Query(SignedUploadEndpoint.Token, "The token in the URL that signOriginalUpload returned.");
        token.Required = true;
        var signed = Create(
            document, "putSignedUpload", "Upload an original to a signed URL", [token, .. DescribeUploadHeaders()],
            DescribeStored(original),
            [
                OriginalProblems.UploadUrlInvalid, OriginalProblems.UploadUrlExpired, OriginalProblems.UploadUrlUsed,
                .. UploadProblems,
            ]);
        signed.Security = [new()];
        put.RequestBody = signed.RequestBody =
            new OpenApiRequestBody { Required = true, Description = "The image.", Content = DescribeFile() };
        document.AddOperation(One, HttpMethod.Put, put);
        document.AddOperation(SignedUploadEndpoint.Path, HttpMethod.Put, signed);
    }

    private static void AddLookups(OpenApiDocument document)
    {
        Add(HttpMethod.Get, "getOriginal", "Download an original", new()
        {
            ["200"] = DescribeFound("The file as it was uploaded.", DescribeFile()),
            ["206"] = DescribeFound("The part of the file that the Range header selects.", DescribeFile()),
            ["304"] = DescribeFound("The original matches If-None-Match.", null),
        }, OriginalProblems.Corrupt);
        Add(HttpMethod.Head, "headOriginal", "Get the size, type and ETag of an original", new()
        {
            ["200"] = DescribeFound("The original exists.", null),
            ["304"] = DescribeFound("The original matches If-None-Match.", null),
        });
        Add(HttpMethod.Delete, "deleteOriginal", "Delete an original and its cached images",
            new() { ["204"] = new OpenApiResponse { Description = "The original was deleted." } });

        void Add(HttpMethod method, string id, string summary, OpenApiResponses responses, params ProblemKind[] more) =>
            document.AddOperation(One, method, Create(
                document, id, summary, [DescribePath(), .. DescribeConditions()], responses,
                [.. LookupProblems, .. more]));
    }

    private static void AddList(OpenApiDocument document, IOpenApiSchema original)
    {
        var limit = Integer("The plan's limit on storedBytes, or null if there is none.");
        limit.Type |= JsonSchemaType.Null;
        var page = Object(
            ("originals", List(original)), ("next", NextCursor()),
            ("storedBytes", Integer("The size of all of the tenant's originals, regardless of the prefix.")),
            ("storedCount", Integer("The number of all of the tenant's originals.")), ("storedBytesMax", limit))
            .WithRequired("originals", "next", "storedBytes", "storedCount", "storedBytesMax");
        List<IOpenApiParameter> parameters =
        [
            Query("prefix", "The text with which the paths must start. It does not have to end in a slash."),
            Query("limit", $"Maximum number of originals to return. Range: 1 to {OriginalListEndpoint.LimitMax}. "
                + $"Default: {OriginalListEndpoint.LimitDefault}.", Integer()),
            Query("cursor", "The value of 'next' from the previous response."),
        ];
        document.AddOperation(OriginalRequest.Path, HttpMethod.Get, Create(
            document, "listOriginals", "List originals in the order of their paths", parameters,
            new() { ["200"] = Json("A page of originals.", document.AddSchema("OriginalPage", page)) }, KeyProblems));
    }

    private static void AddSigning(OpenApiDocument document)
    {
        var request = Object(
            ("path", Text("The only path that the URL can write.")),
            ("expiresInSeconds", Integer($"Lifetime of the URL. Range: 1 to {SignUploadRequest.SecondsMax}. "
                + $"Default: {SignUploadRequest.SecondsDefault}.")),
            ("bytesMax", Integer("Maximum size of the file. Default and upper bound: the image size limit.")),
            ("pixelsMax", Integer("Maximum number of pixels in all frames together. Default: the image limits.")),
            ("formats", List(Text("An allowed format, such as jpeg. By default, all formats are allowed."))),
            ("singleUse", Flag("Whether the URL accepts only one upload. Default: false.")),
            (UploadRules.RemoveLocationName, Flag(Removal)),
            ("overwrite", Flag("Whether the upload may replace an existing original. Default: true.")))
            .WithRequired("path");
        var signed = Object(
            ("url", Text("The URL to which the file is sent, without an API key.")), ("method", Text(null, "PUT")),
            ("path", Text()), ("source", Text("The source URL of the original after the upload.")),
            ("bytesMax", Integer()), ("expiresAt", Time()))
            .WithRequired("url", "method", "path", "source", "bytesMax", "expiresAt");
        var operation = Create(
            document, "signOriginalUpload", "Create a URL to which a browser can upload an original", [],
            new() { ["200"] = Json("The signed URL.", document.AddSchema("SignedUpload", signed)) },
            [.. KeyProblems, OriginalProblems.BadPath]);
        operation.RequestBody = new OpenApiRequestBody
        {
            Required = true,
            Content = JsonContent(document.AddSchema("SignUploadRequest", request)),
        };
        document.AddOperation(SignUploadEndpoint.Path, HttpMethod.Post, operation);
    }

    private static OpenApiOperation Create(
        OpenApiDocument document, string id, string summary, List<IOpenApiParameter> parameters,
        OpenApiResponses responses, ProblemKind[] problems) => new()
        {
            OperationId = id,
            Summary = summary,
            Tags = new HashSet<OpenApiTagReference>(),
            Parameters = parameters,
            Responses = responses.WithProblems(document, problems.Concat(CommonProblems).OrderBy(kind => kind.Status)),
        };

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
        Header("Idempotency-Key", "A unique value. A retry with the same value and file does not fail its conditions."),
    ];

    private static OpenApiResponses DescribeStored(IOpenApiSchema original) => new()
    {
        ["200"] = DescribeFound("The original was replaced.", JsonContent(original)),
        ["201"] = DescribeFound("The original was created.", JsonContent(original)),
    };

    private static OpenApiResponse DescribeFound(string description, Dictionary<string, OpenApiMediaType>? content) =>
        new()
        {
            Description = description,
            Content = content,
            Headers = new Dictionary<string, IOpenApiHeader> { ["ETag"] = ResponseHeader("The file's entity tag.") },
        };

    private static Dictionary<string, OpenApiMediaType> DescribeFile() => new()
    {
        ["application/octet-stream"] = new() { Schema = Binary() },
        ["image/*"] = new() { Schema = Binary() },
    };

    private static OpenApiSchema DescribeOriginal() => Object(
        ("path", Text()), ("source", Text("The source URL for image URLs and jobs. It is not percent-encoded.")),
        ("bytes", Integer("The size of the file.")), ("sha256", Text("The hash of the file, in hexadecimal.")),
        ("etag", Text("The value for If-Match, including its quotes.")),
        ("format", Text("The image format, such as jpeg.")), ("contentType", Text()),
        ("width", Integer("The width in pixels, after the EXIF orientation is applied.")),
        ("height", Integer("The height in pixels, after the EXIF orientation is applied.")), ("modifiedAt", Time()))
        .WithRequired(
            "path", "source", "bytes", "sha256", "etag", "format", "contentType", "width", "height", "modifiedAt");
}
