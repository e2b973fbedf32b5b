using Microsoft.AspNetCore.Http;
using Millrace.Core.Availability;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Http.Health;

/// <summary>
/// Classifies the responses to requests under <c>/v1</c> and to image URL requests, as defined by
/// <see cref="ServiceDefinition.Edge"/>.
/// </summary>
internal sealed class EdgeResponseClassifier : IResponseClassifier
{
    public ServiceDefinition Service => ServiceDefinition.Edge;

    public ResponseKind? Classify(HttpContext context, Endpoint? endpoint, bool hasEnded) =>
        IsCounted(context.Request.Path) || context.Features.Get<CountedMarker>() is not null
            ? GetKind(context, hasEnded)
            : null;

    /// <summary>Marks a request outside <c>/v1</c> to be counted toward availability.</summary>
    public static void Include(HttpContext context) => context.Features.Set(CountedMarker.Instance);

    private static ResponseKind GetKind(HttpContext context, bool hasEnded)
    {
        var problem = context.Features.Get<Problem>();
        if (context.RequestAborted.IsCancellationRequested || problem is { IsClientDisconnected: true })
            return ResponseKind.Unheard;
        if (problem is not null && ProblemKinds.Overload.Contains(problem.Kind)) return ResponseKind.Shed;
        var status = GetTrueStatus(context.Response.StatusCode, problem);
        var isWell = status < StatusCodes.Status500InternalServerError || IsSourceFailure(problem);
        return hasEnded && isWell
            ? ResponseKind.Good
            : ResponseKind.Bad;
    }

    // A tus client gets one status in place of several others.
    private static int GetTrueStatus(int sent, Problem? problem) =>
        sent == TusProblems.ResumeLater.Status && problem is not null ? problem.Kind.Status : sent;

    // These statuses indicate a failure of the source server that the client specified.
    private static bool IsSourceFailure(Problem? problem) =>
        problem?.Kind.Status is StatusCodes.Status502BadGateway or StatusCodes.Status504GatewayTimeout;

    private static bool IsCounted(PathString path) =>
        path.StartsWithSegments("/v1") && !path.StartsWithSegments(ServiceDefinition.Path);

    private sealed class CountedMarker
    {
        public static readonly CountedMarker Instance = new();
    }
}
