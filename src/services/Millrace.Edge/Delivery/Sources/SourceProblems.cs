using Microsoft.AspNetCore.Http;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>
/// The errors for sources that cannot be fetched. A rejected source has status 404, so that clients cannot use image
/// URLs to discover internal hosts.
/// </summary>
internal static class SourceProblems
{
    private static readonly ProblemKind RejectedKind = ProblemKinds.SourceRefused with
    {
        Status = StatusCodes.Status404NotFound,
        Advice = "Use an allowed source URL.",
    };

    private static readonly ProblemKind TimedOutKind = ProblemKinds.SourceTimedOut with
    {
        Advice = "Check that the source server is responding, then retry.",
    };

    private static readonly ProblemKind MissingWatermarkKind = ProblemKinds.SourceNotFound with
    {
        Title = "The watermark image was not found",
        Advice = "Check the watermark's URL and its permissions.",
    };

    /// <summary>The source violates a rule for outbound requests.</summary>
    public static Problem Rejected(string reason) => Problem.Create(RejectedKind, reason) with { Parameter = "source" };

    /// <summary>The target of a redirect violates a rule for outbound requests.</summary>
    public static Problem RejectedRedirect(string reason) =>
        Rejected($"The source redirects to a URL that is not allowed, which may be a login page. {reason}");

    /// <summary>The origin has sent a web page instead of the image, after a redirect.</summary>
    public static Problem RedirectedToPage() => new(ProblemKinds.UnsupportedFormat,
        "The source redirects to a web page, probably a login page. Let Millrace read the image without a login, or "
        + "give it credentials in Pictures:Sources:Origins.");

    /// <summary>The owner's policy does not allow the source.</summary>
    public static Problem NotAllowed() => Rejected("The source is not in the list of allowed sources.");

    /// <summary>The source does not exist.</summary>
    public static Problem NotFound() => new(ProblemKinds.SourceNotFound,
        "The source image was not found. Check the source URL.");

    /// <summary>The origin reports that the source does not exist or may not be read.</summary>
    public static Problem NotFound(string reason) => new(ProblemKinds.SourceNotFound,
        $"The source image was not found. {reason} Check the source URL and its permissions.");

    /// <summary>The watermark that <paramref name="parameter"/> names does not exist.</summary>
    public static Problem WatermarkNotFound(string parameter) =>
        Problem.Create(MissingWatermarkKind) with { Parameter = parameter };

    /// <summary>The origin or store failed.</summary>
    public static Problem Failed(string reason) => Problem.Create(ProblemKinds.SourceFailed, reason);

    /// <summary>One of the operator's stores failed.</summary>
    public static Problem Unreadable(bool isOwn)
    {
        const string Reason = "The source image cannot be read from storage.";
        return isOwn
            ? Problem.Create(ProblemKinds.StoreUnavailable, Reason) with { RetryAfter = TimeSpan.FromSeconds(1) }
            : Failed(Reason);
    }

    /// <summary>The source did not arrive before the timeout.</summary>
    public static Problem TimedOut(string reason) => Problem.Create(TimedOutKind, reason);
}
