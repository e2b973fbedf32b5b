using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;

namespace Millrace.Web.Operations;

/// <summary>An API response: a JSON resource, an empty response or an error.</summary>
public sealed class ApiResponse
{
    private readonly Problem? _problem;
    private readonly Func<byte[]>? _write;
    private readonly int _status;

    private ApiResponse(Problem? problem, Func<byte[]>? write, int status) =>
        (_problem, _write, _status) = (problem, write, status);

    /// <summary>A 204 No Content response.</summary>
    public static ApiResponse NoContent { get; } = new(null, null, StatusCodes.Status204NoContent);

    /// <summary>The ETag including its quotes, or null for none.</summary>
    public string? ETag { get; init; }

    /// <summary>The path of a newly created resource, relative to the path base. Null if nothing was created.</summary>
    public string? Location { get; init; }

    // The media type of a body that is not JSON.
    private string? DocumentType { get; init; }

    /// <summary>Creates a response with a UTF-8 document, which browsers display without running scripts.</summary>
    public static ApiResponse Document(byte[] text, string mediaType) =>
        new(null, () => text, StatusCodes.Status200OK) { DocumentType = mediaType };

    /// <summary>Creates a JSON response.</summary>
    public static ApiResponse Json<T>(
        T thing, JsonTypeInfo<T> type, string? tag = null, int status = StatusCodes.Status200OK,
        string? location = null) =>
        new(null, () => JsonSerializer.SerializeToUtf8Bytes(thing, type), status) { ETag = tag, Location = location };

    /// <summary>Creates an error response.</summary>
    public static implicit operator ApiResponse(Problem problem) => new(problem, null, problem.Kind.Status);

    public Task WriteAsync(HttpContext context)
    {
        if (_problem is not null) return ProblemWriter.WriteAsync(context, _problem);
        var response = context.Response;
        response.StatusCode = _status;
        response.Headers.CacheControl = "no-store";
        if (ETag is not null) response.Headers.ETag = ETag;
        if (Location is not null) response.Headers.Location = context.Request.PathBase + Location;
        if (_write is null) return Task.CompletedTask;
        var body = _write();
        response.ContentType = DocumentType is null ? "application/json" : DocumentType + "; charset=utf-8";
        if (DocumentType is not null)
        {
            response.Headers.ContentSecurityPolicy = "default-src 'none'; style-src 'unsafe-inline'; sandbox";
            response.Headers.XContentTypeOptions = "nosniff";
        }
        response.ContentLength = body.Length;
        return HttpMethods.IsHead(context.Request.Method)
            ? Task.CompletedTask
            : response.Body.WriteAsync(body, context.RequestAborted).AsTask();
    }
}
