using Microsoft.AspNetCore.Http;
using Millrace.Edge.Http.Problems;
using Millrace.Urls;

namespace Millrace.Edge.Delivery;

/// <summary>The errors of image URLs. The status codes match those of imgproxy.</summary>
internal static class ImageUrlProblems
{
    public static ProblemKind SignatureInvalid { get; } = new(StatusCodes.Status403Forbidden, "signature-invalid",
        "The URL signature is invalid", "Sign the path that follows the signature with a valid key and salt.");

    private static readonly ProblemKind Expired = ProblemKinds.NotFound with { Advice = "Request a new URL." };

    private static readonly ProblemKind InvalidUrl = ProblemKinds.NotFound with { Advice = "Correct the URL." };

    public static ProblemKind HashMismatch { get; } = new(StatusCodes.Status422UnprocessableEntity, "hash-mismatch",
        "The source image does not match the expected checksum",
        "Update the hashsum option to the current checksum of the source image, or remove the option.");

    public static Problem ForDisabledInfo() => Problem.Create(
        InvalidUrl with { Advice = "Use POST /v1/images:info, or set Pictures:Info:Enabled to true." },
        "Info URLs are disabled on this server.");

    public static Problem ForExpiredUrl(DateTimeOffset at) =>
        Problem.Create(Expired, $"The URL expired at {at.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss'Z'}.");

    public static Problem From(ImageUrlError refusal) => Problem.Create(InvalidUrl, refusal.ToString()) with
    {
        Parameter = refusal.Option,
        Allowed = refusal.Allowed,
    };

    /// <summary>
    /// Adapts an upload error to an image URL. An invalid source gives 422 because the request itself is valid, and the
    /// connection can stay open because there is no unread request body.
    /// </summary>
    public static Problem AdaptForImageUrl(Problem problem) => problem with
    {
        Kind = problem.Kind.Status is StatusCodes.Status400BadRequest or StatusCodes.Status413PayloadTooLarge
            or StatusCodes.Status415UnsupportedMediaType
                ? problem.Kind with { Status = StatusCodes.Status422UnprocessableEntity }
                : problem.Kind,
        ClosesConnection = problem.Kind == ProblemKinds.Stopping,
    };

    /// <summary>
    /// Returns whether the source image caused the error, in which case a fallback image may be served.
    /// </summary>
    public static bool AllowsFallback(Problem problem) =>
        problem.Kind.Status is StatusCodes.Status404NotFound or StatusCodes.Status422UnprocessableEntity
            or StatusCodes.Status502BadGateway or StatusCodes.Status504GatewayTimeout;
}
