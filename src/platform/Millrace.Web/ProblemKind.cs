namespace Millrace.Web;

/// <summary>A type of error that the API can return.</summary>
/// <param name="Status">The HTTP status code.</param>
/// <param name="Code">
/// A stable, lowercase, hyphenated identifier that is never reused. Also used as the reason tag in metrics.
/// </param>
/// <param name="Title">A summary that is the same for every occurrence.</param>
/// <param name="Advice">One sentence that tells the client what to do.</param>
public sealed record ProblemKind(int Status, string Code, string Title, string Advice)
{
    /// <summary>The prefix of the code in a problem's <c>type</c> URI.</summary>
    public const string TypePrefix = "urn:millrace:problem:";

    /// <summary>The <c>type</c> member defined by RFC 9457.</summary>
    public string Type { get; } = TypePrefix + Code;
}
