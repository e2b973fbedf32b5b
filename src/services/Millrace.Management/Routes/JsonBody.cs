using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;
using Millrace.Management.Responses;

namespace Millrace.Management.Routes;

/// <summary>The rules for the request bodies of the management API.</summary>
internal static class JsonBody
{
    /// <summary>The maximum body size, which is enough for 100 presets.</summary>
    public const int BytesMax = 256 * 1024;

    private static readonly JsonBodyReader Reader = new(BytesMax, ProblemKinds.TooManyBytes, ProblemKinds.BadField);

    /// <summary>Reads and deserializes the request body.</summary>
    /// <exception cref="OperationCanceledException">The client disconnected.</exception>
    public static async ValueTask<Result<T, Problem>> ReadAsync<T>(HttpContext context, JsonTypeInfo<T> type)
        where T : notnull
    {
        var coding = context.Request.Headers.ContentEncoding;
        if (!context.Request.HasJsonContentType() || !StringValues.IsNullOrEmpty(coding))
            return Problem.Create(ProblemKinds.UnsupportedMediaType) with { ClosesConnection = true };
        var text = await ReadTextAsync(context);
        return text.IsSuccess ? Reader.Parse(text.Value, type) : text.Error;
    }

    /// <summary>
    /// Validates the body of an operation that does not accept one. An empty object, null and whitespace are allowed.
    /// </summary>
    /// <param name="query">The operation's query parameters, which the error suggests as an alternative.</param>
    /// <returns>An error, or null if the body is empty.</returns>
    /// <exception cref="OperationCanceledException">The client disconnected.</exception>
    public static async ValueTask<Problem?> RequireEmptyAsync(HttpContext context, IReadOnlyList<string> query)
    {
        if (context.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: false }) return null;
        var text = await ReadTextAsync(context);
        if (!text.IsSuccess) return text.Error;
        if (text.Value.AsSpan().Trim(" \t\r\n"u8).IsEmpty) return null;
        try
        {
            using var body = JsonDocument.Parse(text.Value);
            if (body.RootElement.ValueKind == JsonValueKind.Null) return null;
            if (body.RootElement.ValueKind == JsonValueKind.Object)
            {
                var field = body.RootElement.EnumerateObject().Select(each => each.Name).FirstOrDefault();
                return field is null ? null : ProblemKinds.BadField.ForUnknown("field", field, []) with
                {
                    Detail = $"Unknown field '{field}'. This operation does not accept a request body. "
                        + (query.Count > 0
                            ? $"Use these query parameters instead: {string.Join(", ", query)}."
                            : "Send the request without a body."),
                };
            }
        }
        catch (JsonException)
        {
            // A body that is not valid JSON is also rejected below.
        }
        return FieldProblem.Invalid("body", "this operation does not accept a request body", "an empty body");
    }

    private static async ValueTask<Result<byte[], Problem>> ReadTextAsync(HttpContext context)
    {
        try
        {
            return await Reader.ReadAsync(context.Request, context.RequestAborted);
        }
        catch (BadHttpRequestException exception)
        {
            return Problem.Create(ProblemKinds.FromStatus(exception.StatusCode)) with { ClosesConnection = true };
        }
    }
}
