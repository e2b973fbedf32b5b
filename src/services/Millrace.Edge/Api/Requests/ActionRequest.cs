using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Api.Requests;

/// <summary>
/// The JSON body of a request. The record's name and properties are also its published schema.
/// Constructor parameters are required, and null means the default of any other field.
/// </summary>
internal abstract record ActionRequest
{
    private const string SeeSchema = "see the schema in /openapi/v1.json";

    private static readonly JsonSerializerOptions Options =
        new(ApiJson.Options) { UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow };

    private static readonly JsonElement EmptyText = JsonElement.Parse("\"\"");

    /// <summary>Parses and checks a body.</summary>
    public static Result<T, Problem> Parse<T>(byte[] text)
        where T : ActionRequest
    {
        var type = Options.GetTypeInfo<T>();
        var normalized = Normalize(text, type);
        if (!normalized.IsSuccess) return normalized.Error;
        var request = JsonBody.Reader.Parse(normalized.Value, type);
        if (!request.IsSuccess) return request.Error with { Parameter = request.Error.Parameter!.Split('.', '[')[0] };
        return request.Value.Check() is { } problem ? problem : request;
    }

    /// <summary>Returns an error if a value is not allowed.</summary>
    protected abstract Problem? Check();

    // A missing text becomes an empty one, for which Check has the specific error.
    private static Result<byte[], Problem> Normalize(byte[] text, JsonTypeInfo type)
    {
        string[] names = [.. type.Properties.Select(property => property.Name)];
        if (ReadFields(text, type) is not { } fields)
        {
            return Problem.Create(
                ProblemKinds.BadRequest, $"The body must be a JSON object with the fields {string.Join(", ", names)}.");
        }
        if (fields.Keys.Except(names).FirstOrDefault() is { } unknown)
            return ProblemKinds.BadParameter.ForUnknown("field", unknown, names);
        if (fields.Keys.FirstOrDefault(name => GetItems(fields[name]).Any(IsNull)) is { } list)
            return ProblemKinds.BadParameter.ForInvalid(list, "the list contains null", SeeSchema);
        foreach (var missing in type.Properties.Where(each => each.IsRequired && !fields.ContainsKey(each.Name)))
        {
            if (missing.PropertyType != typeof(string))
                return ProblemKinds.BadParameter.ForInvalid(missing.Name, "the field is required", SeeSchema);
            fields[missing.Name] = EmptyText;
        }
        return Write(fields);
    }

    // Returns null unless the text is a JSON object whose names and texts are valid Unicode. Omits the nulls that
    // mean the default.
    private static Dictionary<string, JsonElement>? ReadFields(byte[] text, JsonTypeInfo type)
    {
        try
        {
            Dictionary<string, JsonElement> fields = [];
            foreach (var field in JsonElement.Parse(text).EnumerateObject())
            {
                var property = type.Properties.FirstOrDefault(each => each.Name == field.Name);
                if (IsNull(field.Value) && property is not { IsRequired: true, IsSetNullable: true }) continue;
                if (property is not null) CheckUnicode(field.Value, property.PropertyType);
                fields[field.Name] = field.Value;
            }
            return fields;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    // Reading a text throws if it is not valid Unicode.
    private static void CheckUnicode(JsonElement value, Type expected)
    {
        var texts = expected == typeof(string) ? [value] : GetItems(value);
        foreach (var each in texts.Where(each => each.ValueKind == JsonValueKind.String)) _ = each.GetString();
    }

    private static JsonElement[] GetItems(JsonElement value) =>
        value.ValueKind == JsonValueKind.Array ? [.. value.EnumerateArray()] : [];

    private static bool IsNull(JsonElement value) => value.ValueKind == JsonValueKind.Null;

    private static byte[] Write(Dictionary<string, JsonElement> fields)
    {
        using var text = new MemoryStream();
        using var writer = new Utf8JsonWriter(text);
        writer.WriteStartObject();
        foreach (var (name, value) in fields)
        {
            writer.WritePropertyName(name);
            writer.WriteRawValue(JsonMarshal.GetRawUtf8Value(value));
        }
        writer.WriteEndObject();
        writer.Flush();
        return text.ToArray();
    }
}
