using Microsoft.AspNetCore.Http;
using Millrace.Edge.Http.Problems;
using Millrace.Urls;

namespace Millrace.Edge.Delivery;

/// <summary>
/// The answers to URLs that give no picture, with the statuses that imgproxy gives: who is wrong is told by them, and
/// caches know them.
/// </summary>
internal static class PictureProblems
{
    /// <summary>Nobody who may has signed the URL.</summary>
    public static ProblemKind SignatureInvalid { get; } = new(StatusCodes.Status403Forbidden, "signature-invalid",
        "The URL is not signed as it must be", "Sign the path behind the signature with a key and salt that hold now.");

    private static readonly ProblemKind Expired = ProblemKinds.NotFound with { Advice = "Ask for a new URL." };

    private static readonly ProblemKind Unreadable = ProblemKinds.NotFound with { Advice = "Correct the URL." };

    /// <summary>The source has another hash than the URL names.</summary>
    public static ProblemKind HashMismatch { get; } = new(StatusCodes.Status422UnprocessableEntity, "hash-mismatch",
        "The source has changed", "Make a URL with the hash that the source has now, or one without.");

    /// <summary>The URL asks for a watermark, and none is set.</summary>
    public static Problem OfNoWatermark() => Problem.Of(
        Unreadable with { Advice = "Set one in Pictures:Watermark, or name one in the URL: watermark_url." },
        "This server has no watermark.");

    /// <summary>The URL's time is over.</summary>
    public static Problem OfExpired(DateTimeOffset at) =>
        Problem.Of(Expired, $"The URL has ended at {at.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss'Z'}.");

    /// <summary>The URL asks for nothing that there is.</summary>
    public static Problem Of(PictureUrlRefusal refusal) => Problem.Of(Unreadable, refusal.ToString()) with
    {
        Parameter = refusal.Option,
        Allowed = refusal.Allowed,
    };

    /// <summary>
    /// A problem as it is told here: what the source is, is no fault of the request's head, and no body stands unread
    /// on the connection.
    /// </summary>
    public static Problem Told(Problem problem) => problem with
    {
        Kind = problem.Kind.Status is StatusCodes.Status400BadRequest or StatusCodes.Status413PayloadTooLarge
            or StatusCodes.Status415UnsupportedMediaType
                ? problem.Kind with { Status = StatusCodes.Status422UnprocessableEntity }
                : problem.Kind,
        Closes = problem.Kind == ProblemKinds.Stopping,
    };

    /// <summary>
    /// Whether it is the picture that is at fault, so that another may be shown instead: not the caller, and not we.
    /// </summary>
    public static bool IsOfPicture(Problem problem) =>
        problem.Kind.Status is StatusCodes.Status404NotFound or StatusCodes.Status422UnprocessableEntity
            or StatusCodes.Status502BadGateway or StatusCodes.Status504GatewayTimeout;
}
