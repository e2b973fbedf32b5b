using Microsoft.AspNetCore.Http;
using Millrace.Core.Availability;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Http.Health;

/// <summary>
/// Classifies the responses to requests under <c>/v1</c> and to image URL requests, as defined by
/// <see cref="ServiceDefinition.Edge"/>.
/// </summary>
internal sealed class AnswerClassifier : IAnswerClassifier
{
    public ServiceDefinition Service => ServiceDefinition.Edge;

    public AnswerKind? Classify(HttpContext context, Endpoint? endpoint, bool hasEnded) =>
        IsCounted(context.Request.Path) || context.Features.Get<Mark>() is not null ? KindOf(context, hasEnded) : null;

    /// <summary>Marks a request outside <c>/v1</c> to be counted toward availability.</summary>
    public static void Include(HttpContext context) => context.Features.Set(Mark.It);

    private static AnswerKind KindOf(HttpContext context, bool hasEnded)
    {
        var problem = context.Features.Get<Problem>();
        if (context.RequestAborted.IsCancellationRequested || problem is { IsUnheard: true })
            return AnswerKind.Unheard;
        if (problem is not null && ProblemKinds.Overload.Contains(problem.Kind)) return AnswerKind.Shed;
        var isWell = context.Response.StatusCode < StatusCodes.Status500InternalServerError || IsOfSource(problem);
        return hasEnded && isWell
            ? AnswerKind.Good
            : AnswerKind.Bad;
    }

    // These statuses indicate a failure of the source server that the client specified.
    private static bool IsOfSource(Problem? problem) =>
        problem?.Kind.Status is StatusCodes.Status502BadGateway or StatusCodes.Status504GatewayTimeout;

    private static bool IsCounted(PathString path) =>
        path.StartsWithSegments("/v1") && !path.StartsWithSegments(ServiceDefinition.Path);

    private sealed class Mark
    {
        public static readonly Mark It = new();
    }
}
