using System.Globalization;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Membership;
using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Dispatch;

namespace Millrace.Edge.Internal;

/// <summary>Handles the fetch and release requests defined by <see cref="WorkerProtocolHttp"/>.</summary>
internal sealed class SourceEndpoint(Dispatcher open, Fleet fleet, ProcessAcceptance? acceptance = null)
{
    /// <summary>
    /// Handles <c>GET /internal/v1/sources/{id}</c>, which claims a ticket and returns its source image.
    /// </summary>
    public async Task FetchAsync(HttpContext context)
    {
        if (WorkerHeaders.GetRouteId(context) is not { } id || WorkerHeaders.GetWorkerId(context) is not { } worker
            || WorkerHeaders.IsHedge(context) is not { } isHedge)
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            return;
        }
        if (fleet.Find(worker) is null)
        {
            context.Response.StatusCode = StatusCodes.Status412PreconditionFailed;
            return;
        }
        using var reply = open.Fetch(id, worker, isHedge);
        context.Response.StatusCode = GetStatusCode(reply.Status);
        if (reply.Status != ClaimStatus.Granted) return;
        // A session alone does not verify the advertised address: it may be for a ticket of the previous process.
        acceptance?.Worker.Accept();
        await SendAsync(context, reply);
    }

    /// <summary>
    /// Handles <c>DELETE /internal/v1/sources/{id}</c>, which releases a claim when the ticket is returned to the
    /// queue.
    /// </summary>
    public Task ReleaseClaimAsync(HttpContext context)
    {
        if (WorkerHeaders.GetRouteId(context) is { } id && WorkerHeaders.GetWorkerId(context) is { } worker)
        {
            open.GaveUp(id, worker);
            context.Response.StatusCode = StatusCodes.Status204NoContent;
        }
        else
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
        }
        return Task.CompletedTask;
    }

    private static async Task SendAsync(HttpContext context, FetchReply reply)
    {
        var response = context.Response;
        response.ContentType = "application/octet-stream";
        response.ContentLength = reply.Source.Length + reply.Watermark.Length;
        response.Headers[WorkerProtocolHttp.SourceBytes] = Text(reply.Source.Length);
        response.Headers[WorkerProtocolHttp.RemainingMs] = Text((long)reply.Remaining.TotalMilliseconds);
        try
        {
            await response.Body.WriteAsync(reply.Source, context.RequestAborted);
            if (!reply.Watermark.IsEmpty) await response.Body.WriteAsync(reply.Watermark, context.RequestAborted);
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException)
        {
            // Release the claim so that this worker or another one can fetch the image again.
            reply.Abort();
            context.Abort();
        }
    }

    private static int GetStatusCode(ClaimStatus answer) => answer switch
    {
        ClaimStatus.Granted => StatusCodes.Status200OK,
        ClaimStatus.Taken => StatusCodes.Status409Conflict,
        ClaimStatus.Later => StatusCodes.Status429TooManyRequests,
        _ => StatusCodes.Status410Gone,
    };

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
