using Microsoft.AspNetCore.Http;
using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Dispatch;
using Millrace.Edge.Http.Serving;

namespace Millrace.Edge.Internal;

/// <summary>
/// Handles <c>POST /internal/v1/strikes</c> as defined by <see cref="WorkerProtocolHttp"/>. Returns 204 once this edge
/// counts the strikes, or 400 if the report is invalid.
/// </summary>
internal sealed class StrikeEndpoint(PoisonCheck poison)
{
    public async Task HandleAsync(HttpContext context)
    {
        context.Response.StatusCode = StatusCodes.Status400BadRequest;
        if (context.Request.ContentLength is not (> 0 and <= StrikeReport.BytesMax and var length)) return;
        var report = new byte[length];
        try
        {
            await context.Request.Body.ReadExactlyAsync(report, context.RequestAborted);
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            context.AbortIfReset(exception);
            // The worker logs the failure, and the strikes also arrive through the ledger.
            return;
        }
        if (StrikeReport.Read(report) is not { } strikes) return;
        foreach (var strike in strikes) poison.AddReportedStrike(strike);
        context.Response.StatusCode = StatusCodes.Status204NoContent;
    }
}
