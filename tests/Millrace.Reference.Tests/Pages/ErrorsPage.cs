using System.Reflection;
using Millrace.Web;
using static Millrace.Reference.Tests.Pages.Markdown;

namespace Millrace.Reference.Tests.Pages;

internal static class ErrorsPage
{
    private const string Introduction = """
        # Errors

        An error response has the content type `application/problem+json` (RFC 9457) and these fields:

        | Field | Content |
        |---|---|
        | `type` | `urn:millrace:problem:` followed by a code from this page. Codes are never renamed or reused. |
        | `title` | A summary that is the same for every occurrence of the code |
        | `status` | The HTTP status |
        | `detail` | What went wrong and what to do. The wording can change, so programs should use `type`. |
        | `parameter`, `allowed` | The invalid parameter and its valid values, if applicable |
        | `regions`, `location` | The regions that can handle the request, and the URL of a redirect |
        | `job` | The request ID, which also appears in the `Millrace-Job` header and in the log |

        Status 429 means that the caller has reached one of its own limits, and 503 means that the service is
        overloaded or unavailable. A request that is not valid HTTP is rejected with a status but no JSON body.
        """;

    private const string EdgeIntroduction = """
        ## Images, uploads and jobs

        Image URLs follow imgproxy's conventions for statuses. They return 422 where the table shows 400, 413 or 415,
        and they return 404 `not-found` for an invalid option or an expired URL.
        """;

    private const string ManagementIntroduction = """
        ## Management API

        The management service returns these errors. See [Tenants and keys](../operate/tenants-and-keys.md).
        """;

    public static string Generate() => Blocks(
        Introduction,
        EdgeIntroduction, ListProblems(Assembly.Load("Millrace.Edge")),
        ManagementIntroduction, ListProblems(Assembly.Load("Millrace.Management")));

    // Some kinds are variants that only change the advice. The entry in ProblemKinds has the most general advice.
    private static string ListProblems(Assembly service) => Table(
        ["Status", "Code", "Title", "What to do"],
        service.GetTypes()
            .OrderBy(type => type.Name != "ProblemKinds").ThenBy(type => type.FullName, StringComparer.Ordinal)
            .SelectMany(type => type.GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic))
            .Where(field => field.FieldType == typeof(ProblemKind))
            .Select(field => (ProblemKind)field.GetValue(null)!)
            .DistinctBy(kind => (kind.Status, kind.Code))
            .OrderBy(kind => kind.Status).ThenBy(kind => kind.Code, StringComparer.Ordinal)
            .Select(kind => new[] { $"{kind.Status}", $"`{kind.Code}`", Escape(kind.Title), Escape(kind.Advice) }));
}
