using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Millrace.Edge.Admission;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Telemetry;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Conversion;

/// <summary>
/// Wraps the handlers of all image endpoints. Records errors, client disconnects and unhandled exceptions in metrics,
/// logs and usage.
/// </summary>
internal sealed partial class ConvertErrorHandler(
    EdgeMetrics metrics, ImageLimits limits, RequestMetering metering, ILogger<ConvertErrorHandler> log)
{
    /// <summary>Runs the handler for an authenticated request and writes any error response.</summary>
    /// <param name="answer">The handler, which writes a successful response or returns an error.</param>
    public async Task HandleAsync(
        HttpContext context, RequestUsage usage, Func<HttpContext, RequestUsage, Task<Problem?>> answer)
    {
        try
        {
            var problem = metering.UnavailableProblem ?? await answer(context, usage);
            if (problem is not null) await RejectAsync(context, usage, problem);
        }
        catch (Exception e) when (context.RequestAborted.IsCancellationRequested
            && e is OperationCanceledException or IOException)
        {
            metrics.ClientDisconnected();
            LogHungUp(context.TraceIdentifier);
        }
        catch (Exception) when (CountFailure(usage))
        {
            throw;
        }
        finally
        {
            RequestLogData.From(context).Record(usage.Call.BytesIn, usage.Timing);
        }
    }

    /// <summary>
    /// An exception filter that records an unhandled exception. Always returns false, so that the global exception
    /// handler logs the exception and writes the response.
    /// </summary>
    private bool CountFailure(RequestUsage usage)
    {
        metering.RecordWithoutImage(usage, ProblemKinds.InternalError.Status);
        metrics.Rejected(ProblemKinds.InternalError.Status, ProblemKinds.InternalError.Code);
        return false;
    }

    private Task RejectAsync(HttpContext context, RequestUsage usage, Problem problem)
    {
        problem = PlanErrors.WithPlanLimit(problem, limits, AuthenticatedCaller.From(context).Caller.Limits);
        if (problem.IsClientDisconnected)
        {
            metrics.ClientDisconnected();
            LogHungUp(context.TraceIdentifier);
        }
        else
        {
            if (problem.Kind != ProblemKinds.UsageUnrecorded)
                problem = metering.RecordWithoutImage(usage, problem.Kind.Status) ?? problem;
            metrics.Rejected(problem.Kind.Status, problem.Kind.Code);
            LogRefused(problem.Kind.Code, context.TraceIdentifier);
        }
        return ProblemWriter.WriteAsync(context, problem);
    }

    [LoggerMessage(3010, LogLevel.Debug, "Rejected request {Job} with error {Code}.")]
    private partial void LogRefused(string code, string job);

    [LoggerMessage(3011, LogLevel.Debug, "The client disconnected during request {Job}.")]
    private partial void LogHungUp(string job);
}
