using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using Millrace.Primitives;

namespace Millrace.Web.Operations;

/// <summary>Buffers and deserializes the JSON request bodies of a service.</summary>
/// <param name="tooLarge">The service's error for a body of more than <paramref name="bytesMax"/> bytes.</param>
/// <param name="invalid">The service's error for an invalid field.</param>
public sealed class JsonBodyReader(int bytesMax, ProblemKind tooLarge, ProblemKind invalid)
{
    /// <summary>Reads the entire body.</summary>
    /// <exception cref="IOException">The body is truncated, malformed or too slow.</exception>
    public async ValueTask<Result<byte[], Problem>> ReadAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        if (request.ContentLength > bytesMax) return CreateTooLargeProblem();
        using var text = new MemoryStream();
        var block = new byte[8 * 1024];
        while (await request.Body.ReadAsync(block, cancellationToken) is > 0 and var read)
        {
            if (text.Length + read > bytesMax) return CreateTooLargeProblem();
            text.Write(block, 0, read);
        }
        return text.ToArray();
    }

    /// <summary>Deserializes a body. An error names the field and what it allows.</summary>
    public Result<T, Problem> Parse<T>(ReadOnlySpan<byte> text, JsonTypeInfo<T> type)
        where T : notnull
    {
        try
        {
            if (JsonSerializer.Deserialize(text, type) is not { } value)
                return invalid.ForInvalid("body", "the value must not be null", "a JSON object");
            if (HasNullArrayElement(text))
                return invalid.ForInvalid("body", "an array contains null", "arrays without null elements");
            return value;
        }
        catch (JsonException exception)
        {
            return ToProblem(exception, type);
        }
    }

    // Reports only the JSON path, because the content may include secrets.
    private Problem ToProblem(JsonException exception, JsonTypeInfo type)
    {
        var field = exception.Path?.TrimStart('$', '.') is { Length: > 0 and < 100 } path ? path : "body";
        var siblings = GetSiblingFields(field, type);
        return exception.Message.Contains("could not be mapped", StringComparison.Ordinal)
            ? invalid.ForUnknown("field", field, [.. siblings.Keys])
            : invalid.ForInvalid(field, DescribeError(exception), DescribeType(siblings.GetValueOrDefault(field)));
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

    // Returns the valid sibling fields by their full paths, for example limits.burst for the field limits.brust.
    private static Dictionary<string, Type> GetSiblingFields(string field, JsonTypeInfo type)
    {
        var above = field.LastIndexOf('.') + 1;
        foreach (var part in field[..above].Split('.', StringSplitOptions.RemoveEmptyEntries))
        {
            if (type.Properties.FirstOrDefault(each => each.Name == part.Split('[')[0]) is not { } property) return [];
            type = type.Options.GetTypeInfo(property.PropertyType);
            while (type.ElementType is { } element) type = type.Options.GetTypeInfo(element);
        }
        return type.Properties.ToDictionary(
            each => field[..above] + each.Name,
            each => Nullable.GetUnderlyingType(each.PropertyType) ?? each.PropertyType);
    }

    private static string DescribeType(Type? type)
    {
        if (type == typeof(string)) return "a string";
        if (type == typeof(bool)) return "true or false";
        if (type == typeof(long) || type == typeof(int)) return "an integer";
        return "see the schema in /openapi/v1.json";
    }

    private static string DescribeError(JsonException exception)
    {
        var message = exception.Message;
        if (message.StartsWith("Duplicate", StringComparison.Ordinal)) return "the field is specified more than once";
        if (message.Contains("required properties", StringComparison.Ordinal)) return DescribeMissingFields(message);
        if (message.Contains("could not be converted", StringComparison.Ordinal)) return "the value has the wrong type";
        return "the JSON is malformed";
    }

    // The serializer's message quotes the type name and then each missing property. These names contain no user input.
    private static string DescribeMissingFields(string message)
    {
        var names = message.Split('\'').Where((_, index) => index % 2 == 1).Skip(1);
        return $"required fields are missing ({string.Join(", ", names).TrimEnd('.')})";
    }

    private Problem CreateTooLargeProblem() =>
        Problem.Create(tooLarge, $"The request body exceeds {bytesMax} bytes.") with { ClosesConnection = true };
}
