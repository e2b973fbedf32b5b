using System.Text.RegularExpressions;
using Millrace.Client;

namespace Millrace.WebConsole.Api;

/// <summary>Rewrites the API's errors, whose advice is meant for programs, for the person in front of a page.</summary>
internal static partial class ProblemText
{
    /// <summary>Replaces the sentences about headers and routes with what the user can do in the console.</summary>
    public static Problem ForPeople(this Problem problem)
    {
        var sentences = SentenceEnd().Split(problem.Detail ?? "");
        var isTitleTechnical = Protocol().IsMatch(problem.Title ?? "");
        if (!isTitleTechnical && !sentences.Any(Protocol().IsMatch)) return problem;
        var kept = sentences.Where(sentence => !Protocol().IsMatch(sentence));
        return problem with
        {
            Title = isTitleTechnical ? "The request was rejected" : problem.Title,
            Detail = string.Join(' ', kept.Append(GetAdvice(problem.Status))).Trim(),
        };
    }

    private static string GetAdvice(int status) => status switch
    {
        401 => "Sign in again.",
        404 => "It may have been moved or deleted in the meantime.",
        412 or 428 => "Someone else has changed it in the meantime. Reload the page, and make your change again.",
        429 or >= 500 => "Wait a moment, and try again.",
        _ => "Reload the page, and try again.",
    };

    [GeneratedRegex(@"(?<=\.) (?=[A-Z])")]
    private static partial Regex SentenceEnd();

    // The word "header" alone also refers to the start of an image file.
    [GeneratedRegex(
        """
        \b(Retry-After | If-[A-Z] | ETag | Authorization | Content-[A-Z] | Idempotency-Key | Allow\ header)
        | \b(GET|HEAD|POST|PUT|DELETE)\ (/|request) | \ :[a-z] | set\ overwrite | (request|shorter)\ headers
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Protocol();
}
