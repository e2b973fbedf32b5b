using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Dispatch;
using Millrace.Edge.Http.Serving;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Internal;

/// <summary>
/// Handles <c>POST /internal/v1/results/{id}</c> as defined by <see cref="WorkerProtocolHttp"/>. Returns 204 if the
/// result is accepted, 410 if no client is waiting, 412 if the worker has no session, or 400 if the result is invalid.
/// After an invalid result, the conversion is retried.
/// </summary>
internal sealed class ResultEndpoint(Dispatcher open, Fleet fleet, IOptions<InternalOptions> options)
{
    public async Task HandleAsync(HttpContext context)
    {
        context.Response.StatusCode = WorkerHeaders.GetRouteId(context) is { } id
            && WorkerHeaders.GetWorkerId(context) is { } worker
                ? await ReceiveAsync(context, id, worker)
                : StatusCodes.Status400BadRequest;
    }

    private async Task<int> ReceiveAsync(HttpContext context, Guid id, Guid worker)
    {
        if (fleet.Find(worker) is null) return StatusCodes.Status412PreconditionFailed;
        // Skip reading the body, because the result is no longer needed.
        if (!open.Contains(id)) return StatusCodes.Status410Gone;
        try
        {
            if (await ReadAsync(context) is { } outcome) return Deliver(id, worker, outcome);
        }
        catch (BadHttpRequestException exception)
        {
            open.InvalidResult(id, worker);
            return exception.StatusCode;
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            // The connection failed. The worker either delivers the result again or is detected as lost.
            context.AbortIfReset(exception);
            return StatusCodes.Status408RequestTimeout;
        }
        open.InvalidResult(id, worker);
        return StatusCodes.Status400BadRequest;
    }

    private async Task<ConversionOutcome?> ReadAsync(HttpContext context) =>
        WorkerHeaders.GetTiming(context) is { } timing
            ? await ResultReader.ReadAsync(
                context.Request.Body, timing, options.Value.ResultBytesMax, context.RequestAborted)
            : null;

    private int Deliver(Guid id, Guid worker, ConversionOutcome outcome)
    {
        if (open.Deliver(id, worker, outcome)) return StatusCodes.Status204NoContent;
        outcome.Image?.Dispose();
        return StatusCodes.Status410Gone;
    }
}
