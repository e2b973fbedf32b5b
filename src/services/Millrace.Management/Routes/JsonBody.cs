using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;
using Millrace.Management.Responses;

namespace Millrace.Management.Routes;

/// <summary>Reads JSON request bodies with a size limit and strict validation.</summary>
internal static class JsonBody
{
    /// <summary>The maximum body size, which is enough for 100 presets.</summary>
    public const int BytesMax = 256 * 1024;

    /// <summary>Reads and deserializes the request body.</summary>
    /// <returns>The deserialized value, or an error.</returns>
    /// <exception cref="OperationCanceledException">The client disconnected.</exception>
    public static async ValueTask<(T? Thing, Problem? Problem)> ReadAsync<T>(
        HttpContext context, JsonTypeInfo<T> type)
    {
        var coding = context.Request.Headers.ContentEncoding;
        if (!context.Request.HasJsonContentType() || !StringValues.IsNullOrEmpty(coding))
            return (default, Problem.Create(ProblemKinds.UnsupportedMediaType) with { ClosesConnection = true });
        var (text, problem) = await ReadTextAsync(context);
        return problem is null ? Parse(text.Span, type) : (default, problem);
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
        var (text, problem) = await ReadTextAsync(context);
        if (problem is not null || text.Span.Trim(" \t\r\n"u8).IsEmpty) return problem;
        try
        {
            using var body = JsonDocument.Parse(text);
            if (body.RootElement.ValueKind == JsonValueKind.Null) return null;
            if (body.RootElement.ValueKind == JsonValueKind.Object)
            {
                var field = body.RootElement.EnumerateObject().Select(each => each.Name).FirstOrDefault();
                return field is null ? null : FieldProblem.Unknown("field", field, []) with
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

    private static async ValueTask<(ReadOnlyMemory<byte> Text, Problem? Problem)> ReadTextAsync(HttpContext context)
    {
        if (context.Request.ContentLength > BytesMax) return (default, CreateTooLargeProblem());
        using var text = new MemoryStream();
        var block = new byte[8 * 1024];
        try
        {
            while (await context.Request.Body.ReadAsync(block, context.RequestAborted) is > 0 and var read)
            {
                if (text.Length + read > BytesMax) return (default, CreateTooLargeProblem());
                text.Write(block, 0, read);
            }
        }
        catch (BadHttpRequestException exception)
        {
            return (default,
                Problem.Create(ProblemKinds.FromStatus(exception.StatusCode)) with { ClosesConnection = true });
        }
        return (text.ToArray(), null);
    }

    private static (T? Thing, Problem? Problem) Parse<T>(ReadOnlySpan<byte> text, JsonTypeInfo<T> type)
    {
        try
        {
            if (JsonSerializer.Deserialize(text, type) is not { } thing)
                return (default, FieldProblem.Invalid("body", "the value must not be null", "a JSON object"));
            return HasNullArrayElement(text)
                ? (default, FieldProblem.Invalid("body", "an array contains null", "arrays without null elements"))
                : (thing, null);
        }
        catch (JsonException exception)
        {
            // Report only the JSON path, because the content may include secrets.
            var field = exception.Path?.TrimStart('$', '.') is { Length: > 0 and < 100 } path ? path : "body";
            return (default, exception.Message.Contains("could not be mapped", StringComparison.Ordinal)
                ? FieldProblem.Unknown("field", field, GetSiblingFields(field, type))
                : FieldProblem.Invalid(field, DescribeError(exception), "see the schema in /openapi/v1.json"));
        }
    }

    // The serializer's nullability check does not cover array elements.
    private static bool HasNullArrayElement(ReadOnlySpan<byte> text)
    {
        var reader = new Utf8JsonReader(text);
        var lists = new Stack<bool>();
        while (reader.Read())
        {
            if (reader.TokenType is JsonTokenType.StartArray) lists.Push(true);
            else if (reader.TokenType is JsonTokenType.StartObject) lists.Push(false);
            else if (reader.TokenType is JsonTokenType.EndArray or JsonTokenType.EndObject) lists.Pop();
            else if (reader.TokenType is JsonTokenType.Null && lists.TryPeek(out var isList) && isList) return true;
        }
        return false;
    }

    // Returns the full paths of the valid sibling fields, for example limits.burst for the unknown field limits.brust.
    private static IReadOnlyList<string> GetSiblingFields(string field, JsonTypeInfo type)
    {
        var above = field.LastIndexOf('.') + 1;
        foreach (var part in field[..above].Split('.', StringSplitOptions.RemoveEmptyEntries))
        {
            if (type.Properties.FirstOrDefault(each => each.Name == part.Split('[')[0]) is not { } property) return [];
            type = type.Options.GetTypeInfo(property.PropertyType);
            while (type.ElementType is { } element) type = type.Options.GetTypeInfo(element);
        }
        return [.. type.Properties.Select(each => field[..above] + each.Name)];
    }

    private static string DescribeError(JsonException exception) =>
        exception.Message.Contains("required properties", StringComparison.Ordinal)
            ? DescribeMissingFields(exception.Message)
        : "the JSON is malformed or a value has the wrong type";

    // The serializer's message quotes the type name and then each missing property. These names contain no user input.
    private static string DescribeMissingFields(string message)
    {
        var names = message.Split('\'').Where((_, index) => index % 2 == 1).Skip(1);
        return $"required fields are missing ({string.Join(", ", names).TrimEnd('.')})";
    }

    private static Problem CreateTooLargeProblem() => Problem.Create(
        ProblemKinds.TooManyBytes, FormattableString.Invariant($"The request body exceeds {BytesMax} bytes.")) with
    {
        ClosesConnection = true,
    };
}
