using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Edge.Admission;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Api.Requests;

/// <summary>
/// Wraps the endpoints for jobs, webhooks and originals with metrics and with common handling of rejections, object
/// store outages and client disconnects.
/// </summary>
internal sealed partial class ApiErrorHandler(
    ApiMetrics metrics, ImageLimits limits, IRegionDirectory regions, ILogger<ApiErrorHandler> log)
{
    public static Problem StoreUnavailable { get; } =
        Problem.Create(ProblemKinds.StoreUnavailable) with { RetryAfter = TimeSpan.FromSeconds(5) };

    public static bool IsStoreFailure(Exception exception) => exception is ObjectStoreException or TimeoutException;

    /// <summary>Returns a delegate that runs a handler and writes its response.</summary>
    /// <param name="kind">The operation, used as a metric tag.</param>
    public RequestDelegate Wrap(ApiCall kind, ApiHandler handle) => context => HandleAsync(context, kind, handle);

    private async Task HandleAsync(HttpContext context, ApiCall kind, ApiHandler handle)
    {
        try
        {
            var response = await handle(new ApiRequest(context));
            if (response.Problem is { } problem)
            {
                await RejectAsync(context, kind, JobRegions.Redirect(regions, context.Request, problem));
                return;
            }
            await response.WriteAsync(context);
            metrics.Completed(kind, problem: null);
        }
        catch (Exception e) when (context.RequestAborted.IsCancellationRequested
            && e is OperationCanceledException or IOException)
        {
            metrics.ClientDisconnected(kind);
        }
        catch (Exception e) when (!context.Response.HasStarted && IsStoreFailure(e))
        {
            LogStoreAway(context.TraceIdentifier, e.Message);
            await RejectAsync(context, kind, OriginalProblems.FromLastingFailure(e) ?? StoreUnavailable);
        }
    }

    private Task RejectAsync(HttpContext context, ApiCall kind, Problem problem)
    {
        metrics.Completed(kind, problem.Kind.Code);

        // A signed upload has no caller until its token has been verified.
        problem = PlanErrors.WithPlanLimit(problem, limits, context.Features.Get<AuthenticatedCaller>()?.Caller.Limits);
        LogRefused(problem.Kind.Code, context.TraceIdentifier);
        return ProblemWriter.WriteAsync(context, problem);
    }

    [LoggerMessage(3053, LogLevel.Debug, "Request {Request} was rejected with {Code}.")]
    private partial void LogRefused(string code, string request);

    [LoggerMessage(3054, LogLevel.Warning, "Request {Request} failed in the object store. {Reason}")]
    private partial void LogStoreAway(string request, string reason);
}
