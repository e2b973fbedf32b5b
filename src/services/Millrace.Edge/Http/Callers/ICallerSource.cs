using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;

namespace Millrace.Edge.Http.Callers;

/// <summary>Identifies the caller of a request by API key, or by a header when keys are disabled.</summary>
internal interface ICallerSource
{
    /// <summary>Returns the caller of a request, or an authentication error.</summary>
    ValueTask<CallerResult> ReadAsync(HttpContext context);
}

/// <summary>The result of identifying a caller.</summary>
/// <param name="Caller">The caller. Not meaningful if there is an error.</param>
/// <param name="Problem">The error, or null if the caller was identified.</param>
internal readonly record struct CallerResult(Caller Caller, Problem? Problem)
{
    /// <summary>Creates a failed result.</summary>
    public static CallerResult Failure(Problem problem) => new(default, problem);
}
