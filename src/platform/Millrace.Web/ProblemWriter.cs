using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.WebUtilities;
using Millrace.Core.Identity;

namespace Millrace.Web;

/// <summary>
/// Writes all error responses as problem details, including errors from the framework. The Accept header is ignored, so
/// a client that accepts only image/webp still receives the error.
/// </summary>
/// <param name="kindOf">
/// Maps a status code from the framework to a problem kind, or returns null to use a generic kind.
/// </param>
public sealed class ProblemWriter(Func<int, ProblemKind?> kindOf) : IProblemDetailsWriter
{
    /// <summary>The name of the response header that carries the request ID.</summary>
    public const string JobHeader = "Millrace-Job";

    // Relaxed escaping keeps quotes readable. This is safe because the JSON is never embedded in HTML.
    private static readonly JsonWriterOptions WriterOptions =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>
    /// The maximum number of unread body bytes to drain after the response, so that a TCP reset does not discard the
    /// response. The connection is closed immediately for larger bodies. The value is four times the average image
    /// size.
    /// </summary>
    private const long DrainedBytesMax = 1 << 20;

    public bool CanWrite(ProblemDetailsContext context) => true;

    public ValueTask WriteAsync(ProblemDetailsContext context)
    {
        var status = context.ProblemDetails.Status ?? context.HttpContext.Response.StatusCode;
        var title = ReasonPhrases.GetReasonPhrase(status);
        var kind = kindOf(status) ?? new ProblemKind(status, $"status-{status}", title, title + ".");
        return new(WriteAsync(context.HttpContext, Problem.Create(kind)));
    }

    /// <summary>Writes a problem as the response.</summary>
    public static Task WriteAsync(HttpContext context, Problem problem)
    {
        var formatter = context.Features.Get<IProblemFormatter>();
        var text = formatter?.Format(problem);
        var written = text is null ? formatter?.Reword(problem) ?? problem : problem;
        var body = text is null ? ToJson(written, context.TraceIdentifier) : Encoding.UTF8.GetBytes(text.Text);
        // Store the error for the response classifier, because the status code alone does not distinguish overload from
        // failure.
        context.Features.Set(problem);
        SetHeaders(context, written, body.Length);
        if (text is not null) SetHeaders(context.Response, text);
        if (problem.ClosesConnection) LimitDrain(context);
        // The write is not canceled when the client disconnects. It completes anyway, which ensures that the error is
        // counted only once.
        return context.Response.Body.WriteAsync(body, CancellationToken.None).AsTask();
    }

    /// <summary>Writes a problem as a JSON object.</summary>
    public static void Write(Utf8JsonWriter writer, Problem problem, string requestId)
    {
        writer.WriteStartObject();
        writer.WriteString("type", problem.Kind.Type);
        writer.WriteString("title", problem.Kind.Title);
        writer.WriteNumber("status", problem.Kind.Status);
        writer.WriteString("detail", problem.Detail);
        if (problem.Parameter is not null) writer.WriteString("parameter", problem.Parameter);
        if (problem.Allowed is not null) writer.WriteString("allowed", problem.Allowed);
        if (problem.Regions is not null) Write(writer, problem.Regions);
        if (problem.Location is not null) writer.WriteString("location", problem.Location);
        writer.WriteString("job", requestId);
        writer.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter writer, IReadOnlyList<RegionInfo> regions)
    {
        writer.WriteStartArray("regions");
        foreach (var region in regions)
        {
            writer.WriteStartObject();
            writer.WriteString("name", region.Name);
            writer.WriteString("url", region.PublicUrl.AbsoluteUri);
            writer.WriteEndObject();
        }
        writer.WriteEndArray();
    }

    private static ReadOnlyMemory<byte> ToJson(Problem problem, string requestId)
    {
        var json = new ArrayBufferWriter<byte>(512);
        using (var writer = new Utf8JsonWriter(json, WriterOptions)) Write(writer, problem, requestId);
        return json.WrittenMemory;
    }

    private static void SetHeaders(HttpResponse response, TextProblem text)
    {
        response.StatusCode = text.Status;
        response.ContentType = "text/plain; charset=utf-8";
        foreach (var (name, value) in text.Headers) response.Headers[name] = value;
    }

    private static void SetHeaders(HttpContext context, Problem problem, int length)
    {
        var response = context.Response;
        response.StatusCode = problem.Kind.Status;
        response.ContentType = "application/problem+json";
        response.ContentLength = length;
        response.Headers.CacheControl = "no-store";
        // Set these headers again, because the exception handler clears the response headers.
        response.Headers[JobHeader] = context.TraceIdentifier;
        ClientRequestId.Echo(context);
        SecurityHeaders.Set(context);
        if (problem.ClosesConnection) response.Headers.Connection = "close";
        if (problem.Location is not null) response.Headers.Location = problem.Location;
        if (problem.Challenge is not null) response.Headers.WWWAuthenticate = problem.Challenge;
        if (problem.RetryAfter is { } wait) RateHeaders.SetRetryAfter(response.Headers, wait);
    }

    private static void LimitDrain(HttpContext context)
    {
        var limit = context.Features.Get<IHttpMaxRequestBodySizeFeature>();
        if (limit is { IsReadOnly: false }) limit.MaxRequestBodySize = DrainedBytesMax;
    }
}
