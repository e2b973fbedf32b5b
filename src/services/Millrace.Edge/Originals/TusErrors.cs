using Microsoft.AspNetCore.Http;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Originals;

/// <summary>
/// Gives each error of a tus request the status to which clients react correctly. They retry 423 and 5xx, but not 408
/// or 429. After a failed HEAD, tus-js-client keeps its upload only for 423, and the Java client starts a new one only
/// for 404.
/// </summary>
internal sealed class TusErrors(bool isHead) : IProblemFormatter
{
    /// <summary>Middleware that applies this formatter to tus requests.</summary>
    public static Task HandleAsync(HttpContext context, RequestDelegate next)
    {
        if (context.Request.Headers.ContainsKey(TusHeaders.Resumable))
            context.Features.Set<IProblemFormatter>(new TusErrors(HttpMethods.IsHead(context.Request.Method)));
        return next(context);
    }

    public TextProblem? Format(Problem problem) => null;

    public Problem Reword(Problem problem) => problem.Kind.Status switch
    {
        StatusCodes.Status408RequestTimeout or StatusCodes.Status429TooManyRequests =>
            problem with { Kind = TusProblems.ResumeLater with { Title = problem.Kind.Title } },
        _ when !isHead => problem,
        >= StatusCodes.Status500InternalServerError => problem with { Kind = TusProblems.ResumeLater },
        StatusCodes.Status412PreconditionFailed => problem,
        _ => problem with { Kind = TusProblems.NotFound },
    };
}
