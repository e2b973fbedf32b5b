using System.Diagnostics;
using Microsoft.AspNetCore.Http;

namespace Millrace.Edge.Http.Telemetry;

/// <summary>Creates the tracing spans within a request. No spans are created unless a listener is registered.</summary>
internal static class EdgeActivities
{
    /// <summary>The tag with the name of the worker that converted the image.</summary>
    public const string WorkerTag = "millrace.worker";

    private const int TraceLengthMax = 64;

    private static readonly ActivitySource Source = new(EdgeMetrics.MeterName);

    /// <summary>Starts the span for reading the request body.</summary>
    public static Activity? StartRead() => Source.StartActivity("read");

    /// <summary>Starts the span for waiting for a kernel and converting the image.</summary>
    public static Activity? StartConvert() => Source.StartActivity("convert");

    /// <summary>
    /// Returns the <c>traceparent</c> to propagate: the current span's, or the client's if tracing is disabled.
    /// </summary>
    public static string? GetTraceParent(HttpRequest request) => GetTraceParent(request.Headers.TraceParent.ToString());

    /// <summary>
    /// Returns the <c>traceparent</c> to propagate: the current span's, or the given value if tracing is disabled.
    /// </summary>
    public static string? GetTraceParent(string traceParent)
    {
        var trace = Activity.Current is { IdFormat: ActivityIdFormat.W3C } ours ? ours.Id : traceParent;
        return trace?.Length is > 0 and <= TraceLengthMax ? trace : null;
    }
}
