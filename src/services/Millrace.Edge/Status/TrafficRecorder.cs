using Microsoft.AspNetCore.Http;
using Millrace.Core.Availability;
using Millrace.Core.Status;
using Millrace.Edge.Delivery;
using Millrace.Edge.Delivery.Owners;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Health;

namespace Millrace.Edge.Status;

/// <summary>
/// Middleware that records the responses that count toward availability. Image URLs that are rejected before their
/// signature is accepted do not count, because anyone can send them, but their errors are recorded.
/// </summary>
internal sealed class TrafficRecorder(TrafficWindow window, TimeProvider time)
{
    private const string InterruptedCode = "interrupted";

    private readonly EdgeResponseClassifier _classifier = new();

    public async Task HandleAsync(HttpContext context, RequestDelegate next)
    {
        var (began, hasEnded) = (time.GetTimestamp(), false);
        try
        {
            await next(context);
            hasEnded = true;
        }
        finally
        {
            if (_classifier.Classify(context, null, hasEnded) is { } kind and not ResponseKind.Unheard)
                window.Add(kind, time.GetElapsedTime(began), DescribeError(context, kind));
            else if (context.GetEndpoint() == ImageUrlHandler.Route && DescribeError(context, null) is { } error)
                window.Add(error);
        }
    }

    // The error's detail is omitted, because it can contain text from the client.
    private ErrorReport? DescribeError(HttpContext context, ResponseKind? kind)
    {
        var problem = context.Features.Get<Problem>()?.Kind;
        if (problem is null && kind is null or ResponseKind.Good) return null;
        problem ??= new(context.Response.StatusCode, InterruptedCode, "The server did not complete the response", "");
        var caller = context.Features.Get<AuthenticatedCaller>()?.Caller
            ?? (context.Features.Get<IProblemFormatter>() as OwnerPolicy)?.Caller;
        return new ErrorReport(
            problem.Code, problem.Status, problem.Title, 1, time.GetUtcNow(), caller?.Tenant, context.TraceIdentifier);
    }
}
