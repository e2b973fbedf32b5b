using Microsoft.OpenApi;
using Millrace.Edge.Http.Problems;
using static Millrace.Web.OpenApi.Schemas;

namespace Millrace.Edge.Originals;

/// <summary>The operations of a signed URL that belong to resumable uploads.</summary>
internal static class TusOperations
{
    private static readonly (string, string)[] Progress =
    [
        (TusHeaders.Offset, "The number of stored bytes. It equals the length only after the original was stored."),
        (TusHeaders.Expires, "The time at which the upload expires."),
    ];

    public static Operation Post => OriginalOperations.PutSigned with
    {
        Name = "postSignedUpload",
        Summary = "Upload a form to a signed URL, or create a resumable upload",
        Description = $"Without {TusHeaders.Resumable}, the request is the same as PUT. With it, the request follows "
            + "the tus protocol and has no body, and the response is 201 with the upload's URL in Location.",
        Parameters =
        [
            .. OriginalOperations.PutSigned.Parameters,
            Query(TusEndpoint.UploadName, $"The ID of an upload, for a request with {TusHeaders.MethodOverride}."),
            Header(TusHeaders.Resumable, $"{TusHeaders.Version} for a resumable upload."),
            Header(TusHeaders.Length, "The size of the resumable upload in bytes."),
        ],
        Body = _ => new() { Description = OriginalOperations.UploadBody, Content = FileContent("image/*") },
        Problems = [.. OriginalOperations.PutSigned.Problems, .. TusProblems.All],
    };

    public static Operation Options => new(
        "describeResumableUploads", "Get the tus version, extensions and size limit", Response.NoContent)
    {
        Parameters = [DescribeToken(), Query(TusEndpoint.UploadName, "The ID of an upload, which is ignored.")],
        Problems = [OriginalProblems.UploadUrlInvalid],
    };

    public static Operation Head => Describe(
        "headResumableUpload", "Get the offset of a resumable upload", Response.NoContent with { Headers = Progress });

    public static Operation Patch => Head with
    {
        Name = "patchResumableUpload",
        Summary = "Continue a resumable upload, and store the original after its last byte",
        Parameters = [.. Head.Parameters, Header(TusHeaders.Offset, "The upload's current offset.", isRequired: true)],
        Body = _ => new() { Required = true, Content = FileContent(TusHeaders.PatchType) },
        Problems = Post.Problems,
    };

    public static Operation Delete =>
        Describe("deleteResumableUpload", "Cancel a resumable upload", Response.NoContent);

    private static Operation Describe(string name, string summary, Response response) => new(name, summary, response)
    {
        Parameters =
        [
            DescribeToken(), Query(TusEndpoint.UploadName, "The ID in the upload's URL.", isRequired: true),
            Header(TusHeaders.Resumable, TusHeaders.Version, isRequired: true),
        ],
        Problems =
        [
            OriginalProblems.UploadUrlInvalid, TusProblems.NotFound, TusProblems.VersionUnsupported,
            TusProblems.ResumeLater,
        ],
    };

    private static OpenApiParameter DescribeToken() =>
        OriginalOperations.PutSigned.Parameters.First(parameter => parameter.Name == UploadAuthorizer.Token);
}
