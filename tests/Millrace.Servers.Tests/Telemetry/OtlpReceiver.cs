using System.Collections.Concurrent;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Millrace.Engines;

namespace Millrace.Servers.Tests.Telemetry;

/// <summary>
/// An HTTP server that accepts any request and stores the raw bodies of OTLP traces, logs and metrics.
/// </summary>
internal sealed class OtlpReceiver : StubServer
{
    private OtlpReceiver() => App.Run(HandleAsync);

    /// <summary>Environment variables that make a service export to this receiver at short intervals.</summary>
    public (string Name, string Value)[] Environment =>
    [
        ("OTEL_EXPORTER_OTLP_ENDPOINT", Address), ("OTEL_EXPORTER_OTLP_PROTOCOL", "http/protobuf"),
        ("OTEL_BSP_SCHEDULE_DELAY", "100"), ("OTEL_BLRP_SCHEDULE_DELAY", "100"), ("OTEL_METRIC_EXPORT_INTERVAL", "500"),
    ];

    /// <summary>
    /// Raw protobuf bodies. Strings and IDs appear in them verbatim, so they can be searched as bytes.
    /// </summary>
    public ConcurrentQueue<byte[]> Traces { get; } = [];

    /// <inheritdoc cref="Traces"/>
    public ConcurrentQueue<byte[]> Logs { get; } = [];

    /// <inheritdoc cref="Traces"/>
    public ConcurrentQueue<byte[]> Metrics { get; } = [];

    public static Task<OtlpReceiver> OpenAsync() => ListenAsync(new OtlpReceiver());

    /// <summary>Returns whether a span with the given name was received for the given trace.</summary>
    public bool HasSpan(string name, string traceId) => Traces.Any(body => IsNear(
        body, System.Convert.FromHexString(traceId), Encoding.UTF8.GetBytes($"*{(char)name.Length}{name}")));

    /// <summary>Returns whether any of the bodies contains the text.</summary>
    public static bool Has(IEnumerable<byte[]> bodies, string text) =>
        bodies.Any(body => body.AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0);

    // An encoded span starts with the trace ID, followed by the span ID, the parent ID and the length-prefixed name
    // (field 5).
    private static bool IsNear(ReadOnlySpan<byte> body, ReadOnlySpan<byte> id, ReadOnlySpan<byte> name)
    {
        const int headMax = 64;
        for (var at = body.IndexOf(id); at >= 0; at = body.IndexOf(id))
        {
            body = body[(at + id.Length)..];
            if (body[..Math.Min(body.Length, headMax)].IndexOf(name) >= 0) return true;
        }
        return false;
    }

    private async Task HandleAsync(HttpContext context)
    {
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body);
        switch (context.Request.Path)
        {
            case "/v1/traces": Traces.Enqueue(body.ToArray()); break;
            case "/v1/logs": Logs.Enqueue(body.ToArray()); break;
            case "/v1/metrics": Metrics.Enqueue(body.ToArray()); break;
            default: break;
        }
        context.Response.ContentType = "application/x-protobuf";
    }
}
