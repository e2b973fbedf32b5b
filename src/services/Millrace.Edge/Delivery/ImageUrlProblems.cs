using Microsoft.AspNetCore.Http;
using Millrace.Edge.Http.Problems;
using Millrace.Urls;

namespace Millrace.Edge.Delivery;

/// <summary>
/// The answers to URLs that give no picture, with the statuses that imgproxy gives: who is wrong is told by them, and
/// caches know them.
/// </summary>
internal static class ImageUrlProblems
{
    /// <summary>Nobody who may has signed the URL.</summary>
    public static ProblemKind SignatureInvalid { get; } = new(StatusCodes.Status403Forbidden, "signature-invalid",
        "The URL signature is invalid", "Sign the path that follows the signature with a valid key and salt.");

    private static readonly ProblemKind Expired = ProblemKinds.NotFound with { Advice = "Request a new URL." };

    private static readonly ProblemKind Unreadable = ProblemKinds.NotFound with { Advice = "Correct the URL." };

    /// <summary>The source has another hash than the URL names.</summary>
    public static ProblemKind HashMismatch { get; } = new(StatusCodes.Status422UnprocessableEntity, "hash-mismatch",
        "The source image does not match the expected checksum",
        "Update the hashsum option to the current checksum of the source image, or remove the option.");

    /// <summary>The URL asks for a watermark, and none is set.</summary>
    public static Problem ForMissingWatermark() => Problem.Create(
        Unreadable with { Advice = "Configure Pictures:Watermark, or use the watermark_url option." },
        "No watermark is configured on this server.");

    /// <summary>The URL's time is over.</summary>
    public static Problem ForExpiredUrl(DateTimeOffset at) =>
        Problem.Create(Expired, $"The URL expired at {at.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss'Z'}.");

    /// <summary>The URL asks for nothing that there is.</summary>
    public static Problem From(ImageUrlError refusal) => Problem.Create(Unreadable, refusal.ToString()) with
    {
        Parameter = refusal.Option,
        Allowed = refusal.Allowed,
    };

    /// <summary>
    /// A problem as it is told here: what the source is, is no fault of the request's head, and no body stands unread
    /// on the connection.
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
    /// Whether it is the picture that is at fault, so that another may be shown instead: not the caller, and not we.
    /// </summary>
    public static bool AllowsFallback(Problem problem) =>
        problem.Kind.Status is StatusCodes.Status404NotFound or StatusCodes.Status422UnprocessableEntity
            or StatusCodes.Status502BadGateway or StatusCodes.Status504GatewayTimeout;
}
