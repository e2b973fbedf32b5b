using Millrace.Core.Identity;
using Millrace.Edge.Delivery.Sources;
using Millrace.Imaging.Formats;
using Millrace.Urls;
using Millrace.Urls.Mounting;

namespace Millrace.Edge.Delivery.Owners;

/// <summary>
/// All rules that apply to the URLs of one owner, which is either a tenant or the server itself. The policy is resolved
/// once per request, and every later step takes its rules from this value.
/// </summary>
/// <param name="Caller">The tenant that is rate-limited and billed.</param>
/// <param name="Policy">What the URLs of the request's mount may do.</param>
/// <param name="Sources">The sources that are allowed as an image, a watermark or a fallback.</param>
/// <param name="Limits">The lower of the service's image limits and the plan's.</param>
/// <param name="Fallback">The source of the fallback image, or null if there is none.</param>
internal sealed record OwnerPolicy(
    Caller Caller, MountPolicy Policy, SourcePolicy Sources, ImageLimits Limits, string? Fallback) : IProblemFormatter
{
    public DialectMount Mount => Policy.Mount;

    public ImageUrlRules Rules => Policy.Rules;

    /// <summary>The model that errors refer to.</summary>
    public UrlModel Model { get; init; }

    /// <summary>Returns an error in the format of the dialect, or null if the dialect uses problem details.</summary>
    public TextProblem? Format(Problem problem) =>
        Mount.Dialect.FormatError(ImageUrlProblems.ToFailure(ImageUrlProblems.AddHint(problem, Model))) is { } error
            ? new(problem.Location is null ? error.Status : problem.Kind.Status, error.Text, error.Headers)
            : null;

    public Problem Reword(Problem problem) =>
        ImageUrlProblems.AddImgproxyText(ImageUrlProblems.AddHint(problem, Model));
}
