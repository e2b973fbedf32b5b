using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;

namespace Millrace.Web.Operations;

/// <summary>An API response that must not be cached: a JSON resource, an empty response or an error.</summary>
public sealed record ApiResponse
{
    private readonly int? _status;
    private readonly byte[]? _body;

    private ApiResponse(int? status, byte[]? body = null) => (_status, _body) = (status, body);

    public static ApiResponse NoContent { get; } = new(StatusCodes.Status204NoContent);

    /// <summary>The result of a handler that has responded itself, for example with a file.</summary>
    public static ApiResponse Written { get; } = new(status: null);

    /// <summary>The error, or null if the request succeeded.</summary>
    public Problem? Problem { get; private init; }

    /// <summary>The ETag including its quotes, or null for none.</summary>
    public string? ETag { get; init; }

    /// <summary>The path of the resource that was created or is redirected to, relative to the path base.</summary>
    public string? Location { get; init; }

    // The media type of a body that is not JSON.
    private string? DocumentType { get; init; }

    /// <summary>Creates a response with a UTF-8 document, which browsers display without running scripts.</summary>
    public static ApiResponse Document(byte[] text, string mediaType) =>
        new(StatusCodes.Status200OK, text) { DocumentType = mediaType };

    /// <summary>Creates a response with a record that follows <see cref="ApiJson"/>.</summary>
    public static ApiResponse Json<T>(T value, int status = StatusCodes.Status200OK) =>
        new(status, JsonSerializer.SerializeToUtf8Bytes(value, ApiJson.Options));

    /// <summary>Creates a response with a value that has a serializer context.</summary>
    public static ApiResponse Json<T>(
        T value, JsonTypeInfo<T> type, string? tag = null, int status = StatusCodes.Status200OK,
        string? location = null) =>
        new(status, JsonSerializer.SerializeToUtf8Bytes(value, type)) { ETag = tag, Location = location };

    public static implicit operator ApiResponse(Problem problem) => new(problem.Kind.Status) { Problem = problem };

    public Task WriteAsync(HttpContext context)
    {
        if (Problem is not null) return ProblemWriter.WriteAsync(context, Problem);
        if (_status is not { } status) return Task.CompletedTask;
        var response = context.Response;
        response.StatusCode = status;
        response.Headers.CacheControl = "no-store";
        if (ETag is not null) response.Headers.ETag = ETag;
        if (Location is not null) response.Headers.Location = context.Request.PathBase + Location;
        if (_body is null) return Task.CompletedTask;
        response.ContentType = DocumentType is null ? "application/json" : DocumentType + "; charset=utf-8";
        if (DocumentType is not null)
        {
            response.Headers.ContentSecurityPolicy = "default-src 'none'; style-src 'unsafe-inline'; sandbox";
            response.Headers.XContentTypeOptions = "nosniff";
        }
        response.ContentLength = _body.Length;
        return HttpMethods.IsHead(context.Request.Method)
            ? Task.CompletedTask
            : response.Body.WriteAsync(_body, context.RequestAborted).AsTask();
    }
}
