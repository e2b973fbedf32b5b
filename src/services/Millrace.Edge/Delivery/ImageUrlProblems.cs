using Microsoft.AspNetCore.Http;
using Millrace.Edge.Delivery.Sources;
using Millrace.Edge.Http.Problems;
using Millrace.Urls;
using Millrace.Urls.Mounting;

namespace Millrace.Edge.Delivery;

/// <summary>The errors of image URLs. The status codes match those of imgproxy.</summary>
internal static class ImageUrlProblems
{
    public static ProblemKind SignatureInvalid { get; } = new(StatusCodes.Status403Forbidden, "signature-invalid",
        "The URL signature is invalid", "Sign the path that follows the signature with a valid key and salt.");

    public static ProblemKind SecretInvalid { get; } = new(StatusCodes.Status403Forbidden, "secret-invalid",
        "The server's secret is missing or wrong", "Send the server's secret as 'Authorization: Bearer SECRET'.");

    private static readonly ProblemKind Expired =
        ProblemKinds.NotFound with { Title = "The image URL has expired", Advice = "Request a new URL." };

    private static readonly ProblemKind InvalidUrl =
        ProblemKinds.NotFound with { Title = "The image URL is invalid", Advice = "Correct the URL." };

    private static readonly Dictionary<string, UrlFailureKind> FailureKinds = new(StringComparer.Ordinal)
    {
        [InvalidUrl.Code] = UrlFailureKind.InvalidUrl,
        [ProblemKinds.TransformImpossible.Code] = UrlFailureKind.InvalidUrl,
        [SignatureInvalid.Code] = UrlFailureKind.InvalidSignature,
        [ProblemKinds.SourceRefused.Code] = UrlFailureKind.SourceNotAllowed,
        [ProblemKinds.SourceNotFound.Code] = UrlFailureKind.SourceNotFound,
        [ProblemKinds.SourceFailed.Code] = UrlFailureKind.SourceFailed,
        [ProblemKinds.SourceTimedOut.Code] = UrlFailureKind.SourceTimedOut,
        [ProblemKinds.EmptyBody.Code] = UrlFailureKind.NotAnImage,
        [ProblemKinds.UnsupportedFormat.Code] = UrlFailureKind.NotAnImage,
        [ProblemKinds.Damaged.Code] = UrlFailureKind.NotAnImage,
        [ProblemKinds.TooManyBytes.Code] = UrlFailureKind.TooManyBytes,
        [ProblemKinds.TooManyPixels.Code] = UrlFailureKind.TooManyPixels,
        [ProblemKinds.TooManyFrames.Code] = UrlFailureKind.TooManyPixels,
        [ProblemKinds.TooManyScans.Code] = UrlFailureKind.TooManyPixels,
        [ProblemKinds.OutputTooLarge.Code] = UrlFailureKind.TooManyPixels,
    };

    // Supabase Storage searches the body for these phrases. It matches imgproxy's shorter texts only as a whole body.
    private static readonly Dictionary<string, string> ImgproxyTexts = new(StringComparer.Ordinal)
    {
        [ProblemKinds.EmptyBody.Code] = "Source image type not supported",
        [ProblemKinds.UnsupportedFormat.Code] = "Source image type not supported",
        [ProblemKinds.Damaged.Code] = "Image is not compatible with its format",
        [ProblemKinds.TooManyBytes.Code] = "Source image file is too big",
        [ProblemKinds.TooManyPixels.Code] = "Source image resolution is too big",
    };

    public static ProblemKind HashMismatch { get; } = new(StatusCodes.Status422UnprocessableEntity, "hash-mismatch",
        "The source image does not match the expected checksum",
        "Update the hashsum option to the current checksum of the source image, or remove the option.");

    public static Problem ForDisabledInfo() => Problem.Create(
        InvalidUrl with { Advice = "Use POST /v1/images:info, or set Pictures:Info:Enabled to true." },
        "Info URLs are disabled on this server.");

    public static Problem ForUnknownTenant() => Problem.Create(
        InvalidUrl with { Advice = "After /t/, use the ID that 'millrace tenants list' shows, not the name." },
        "The tenant does not exist.");

    public static Problem ForUnknownSite() => Problem.Create(
        InvalidUrl with { Advice = "Correct that setting. In a region, it must be the tenant's ID, not its name." },
        "The tenant in Pictures:Site does not exist.");

    public static Problem ForUnknownDialect(UrlModel model)
    {
        var advice = model == UrlModel.Tenant
            ? "The URL names a tenant, so Pictures:Dialects does not apply. Use 'millrace dialects put'."
            : "Correct the URL, or add its dialect to Pictures:Dialects.";
        return Problem.Create(
            InvalidUrl with { Advice = advice }, "No URL dialect is served at this host name and path.");
    }

    public static Problem ForMissingWatermark() => From(new(
        "watermark", "wm",
        "watermark_url or watermark_text, or set Pictures:Watermark, because no watermark is configured. To serve the "
        + "image without one, list watermark in the dialect's IgnoreOptions"));

    /// <summary>Says where the pairs, sources or presets of a URL's model are configured.</summary>
    public static Problem AddHint(Problem problem, UrlModel model) =>
        problem with { Detail = problem.Detail + GetHint(problem, model) };

    /// <summary>Describes an error to a dialect.</summary>
    public static UrlFailure ToFailure(Problem problem) => new(
        problem.Kind == Expired ? UrlFailureKind.Expired : FailureKinds.GetValueOrDefault(problem.Kind.Code),
        problem.Kind.Status, problem.Detail);

    /// <summary>Appends the phrases by which clients of imgproxy recognize an unusable source.</summary>
    public static Problem AddImgproxyText(Problem problem) => ImgproxyTexts.TryGetValue(problem.Kind.Code, out var text)
        ? problem with { Detail = $"{problem.Detail} (Invalid source image: {text}.)" }
        : problem;

    public static Problem Redirect(Problem problem, string location) => problem with
    {
        Kind = problem.Kind with { Status = StatusCodes.Status307TemporaryRedirect },
        Location = location,
    };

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

    private static string GetHint(Problem problem, UrlModel model)
    {
        if (problem.Kind.Code == SignatureInvalid.Code) return model.ExplainSignature();
        if (problem.Allowed == ImageUrlError.ExistingPreset) return model.ExplainPresets();
        return problem.Detail == SourceProblems.NotAllowed().Detail ? model.ExplainSources() : "";
    }
}
