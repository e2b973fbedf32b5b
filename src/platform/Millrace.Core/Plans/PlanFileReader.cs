using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Millrace.Core.Numbers;
using Millrace.Imaging.Text;

namespace Millrace.Core.Plans;

/// <summary>
/// Converts a handwritten plan file to the strict JSON of a type. Accepts what settings files accept: a byte order
/// mark, comments, comment keys, trailing commas, field names in any case, and numbers such as <c>2000.0</c> or
/// <c>"2000"</c>.
/// </summary>
public sealed class PlanFileReader
{
    private const int BytesMax = 256 * 1024 * 1024;
    private const int ShownLengthMax = 60;

    private static readonly JsonReaderOptions Lenient =
        new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };

    private readonly byte[] _text;
    private readonly string _name;
    private readonly JsonSerializerOptions _options;
    private readonly IReadOnlyList<string> _ignored;

    private PlanFileReader(byte[] text, string name, JsonSerializerOptions options, IReadOnlyList<string> ignored) =>
        (_text, _name, _options, _ignored) = (text, name, options, ignored);

    /// <summary>Reads a plan file, which can also be a pipe.</summary>
    /// <exception cref="IOException">The file could not be read.</exception>
    /// <exception cref="InvalidDataException">The file is too large.</exception>
    public static byte[] Load(string path)
    {
        if (!File.Exists(path)) throw new FileNotFoundException($"The plan file '{path}' does not exist.");
        return new FileInfo(path).Length <= BytesMax
            ? File.ReadAllBytes(path)
            : throw new InvalidDataException($"The plan file '{path}' exceeds the size limit of {BytesMax} bytes.");
    }

    /// <summary>Parses a plan file into JSON that deserializes as <paramref name="type"/>.</summary>
    /// <param name="name">The file name to use in error messages.</param>
    /// <param name="ignored">Top-level fields that are accepted and omitted from the result.</param>
    /// <exception cref="InvalidDataException">The text is invalid. The message gives the line number.</exception>
    public static JsonObject Parse(byte[] text, string name, JsonTypeInfo type, params IReadOnlyList<string> ignored)
    {
        // StreamReader removes the byte order mark, and detects UTF-16, which Windows PowerShell writes.
        using var decoder = new StreamReader(new MemoryStream(text));
        var file = new PlanFileReader(Encoding.UTF8.GetBytes(decoder.ReadToEnd()), name, type.Options, ignored);
        var reader = new Utf8JsonReader(file._text, Lenient);
        try
        {
            reader.Read();
            var root = file.ReadValue(ref reader, type.Type, "");

            // Reading past the end rejects any text after the top-level object.
            reader.Read();
            return root.AsObject();
        }
        catch (JsonException exception)
        {
            var reason = exception.Message.Split(" LineNumber:")[0];
            throw new InvalidDataException(
                $"'{name}', line {exception.LineNumber + 1}: The file is not valid JSON. {reason}", exception);
        }
    }

    private JsonNode ReadValue(ref Utf8JsonReader reader, Type declared, string path)
    {
        var type = _options.GetTypeInfo(Nullable.GetUnderlyingType(declared) ?? declared);
        JsonNode? value = (type.Kind, reader.TokenType) switch
        {
            (JsonTypeInfoKind.Object or JsonTypeInfoKind.Dictionary, JsonTokenType.StartObject) =>
                ReadObject(ref reader, type, path),
            (JsonTypeInfoKind.Enumerable, JsonTokenType.StartArray) => ReadArray(ref reader, type.ElementType!, path),
            (JsonTypeInfoKind.None, JsonTokenType.String or JsonTokenType.Number) => ReadScalar(ref reader, type.Type),
            _ => null,
        };
        return value ?? throw CreateError(
            reader.TokenStartIndex, $"{DescribePath(path)} must be {DescribeType(type)}, not {Describe(ref reader)}.");
    }

    private JsonArray ReadArray(ref Utf8JsonReader reader, Type element, string path)
    {
        var items = new List<JsonNode?>();
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
            items.Add(ReadValue(ref reader, element, $"{path}[{items.Count}]"));
        return new JsonArray([.. items]);
    }

    private JsonObject ReadObject(ref Utf8JsonReader reader, JsonTypeInfo type, string path)
    {
        var (fields, start) = (new JsonObject(), reader.TokenStartIndex);
        while (reader.Read() && reader.TokenType != JsonTokenType.EndObject) ReadField(ref reader, type, path, fields);
        var missing = type.Properties.Where(each => each.IsRequired && !fields.ContainsKey(each.Name)).ToList();
        return missing.Count == 0 ? fields : throw CreateError(
            start, $"{DescribePath(path)} is missing these required fields: {JoinNames(missing)}.");
    }

    private void ReadField(ref Utf8JsonReader reader, JsonTypeInfo owner, string path, JsonObject fields)
    {
        var (key, start) = (ReadText(ref reader), reader.TokenStartIndex);
        reader.Read();
        if (IsIgnored(key, owner, path, reader.TokenType))
        {
            reader.Skip();
            return;
        }
        var property = owner.Kind == JsonTypeInfoKind.Object ? FindProperty(owner, key, start) : null;
        var name = property?.Name ?? key;
        var inner = $"{path}.{name}".TrimStart('.');
        if (fields.ContainsKey(name)) throw CreateError(start, $"{DescribePath(inner)} appears twice.");
        fields[name] = reader.TokenType == JsonTokenType.Null && property is { IsGetNullable: true }
            ? null
            : ReadValue(ref reader, property?.PropertyType ?? owner.ElementType!, inner);
    }

    // The name of a plan or tenant may look like a comment key, but its value is never a string.
    private bool IsIgnored(string key, JsonTypeInfo owner, string path, JsonTokenType value) =>
        key is ['_' or '/' or '$', ..]
            ? owner.Kind == JsonTypeInfoKind.Object || value == JsonTokenType.String
            : path.Length == 0 && _ignored.Contains(key, StringComparer.OrdinalIgnoreCase);

    private JsonPropertyInfo FindProperty(JsonTypeInfo owner, string key, long start) =>
        owner.Properties.FirstOrDefault(each => each.Name.Equals(key, StringComparison.OrdinalIgnoreCase))
        ?? throw CreateError(
            start,
            $"'{Shorten(key)}' is not a known field.{NearestName.Hint(key, owner.Properties.Select(each => each.Name))}"
            + $" The fields are: {JoinNames(owner.Properties)}.");

    private JsonValue? ReadScalar(ref Utf8JsonReader reader, Type type)
    {
        var (text, isString) = (ReadText(ref reader), reader.TokenType == JsonTokenType.String);
        if (type == typeof(string)) return isString ? JsonValue.Create(text) : null;
        if (type == typeof(DateTimeOffset))
            return isString && reader.TryGetDateTimeOffset(out _) ? JsonValue.Create(text) : null;
        return type.IsEnum ? ParseEnum(text, type) : ReadNumber(ref reader, type);
    }

    // Hyphens are ignored, so that units can be written as in the management API.
    private static JsonValue? ParseEnum(string text, Type type) =>
        !text.Contains(',', StringComparison.Ordinal)
        && Enum.TryParse(type, text.Replace("-", "", StringComparison.Ordinal), ignoreCase: true, out var value)
            ? JsonValue.Create(Enum.GetName(type, value))
            : null;

    private JsonValue? ReadNumber(ref Utf8JsonReader reader, Type type)
    {
        var text = ReadText(ref reader);

        // 'plans show --json' prints a fraction such as 2.125, but never one that ends in a zero.
        var isPrinted = type == typeof(double) && reader.TokenType == JsonTokenType.Number && !text.EndsWith('0');
        if (isPrinted) return reader.TryGetDecimal(out var fraction) ? JsonValue.Create(fraction) : null;
        var parsed = TypedNumber.Parse(text);
        if (!parsed.IsSuccess) throw CreateError(reader.TokenStartIndex, parsed.Error);
        var number = parsed.Value;
        if (type == typeof(double)) return JsonValue.Create(number);
        return decimal.IsInteger(number) && Math.Abs(number) <= GetMaximum(type)
            ? JsonValue.Create((long)number)
            : null;
    }

    private static long GetMaximum(Type integer) => integer == typeof(int) ? int.MaxValue : long.MaxValue;

    private string ReadText(ref Utf8JsonReader reader)
    {
        try
        {
            return reader.ValueIsEscaped ? reader.GetString()! : Encoding.UTF8.GetString(reader.ValueSpan);
        }
        catch (InvalidOperationException)
        {
            throw CreateError(reader.TokenStartIndex, "A string contains an escape that is not a Unicode character.");
        }
    }

    private string Describe(ref Utf8JsonReader reader) => reader.TokenType switch
    {
        JsonTokenType.StartObject => "an object",
        JsonTokenType.StartArray => "a list",
        JsonTokenType.String => $"\"{Shorten(ReadText(ref reader))}\"",
        _ => Shorten(ReadText(ref reader)),
    };

    private static string DescribeType(JsonTypeInfo type) => type.Kind switch
    {
        JsonTypeInfoKind.Enumerable => "a list",
        not JsonTypeInfoKind.None => "an object",
        _ when type.Type == typeof(string) => "a string",
        _ when type.Type == typeof(double) => "a number",
        _ when type.Type == typeof(DateTimeOffset) => "a time such as \"2026-01-01T00:00:00Z\"",
        _ when type.Type.IsEnum => "one of " + string.Join(", ", Enum.GetNames(type.Type)),
        _ => FormattableString.Invariant($"an integer of at most {GetMaximum(type.Type)}"),
    };

    private static string DescribePath(string path) => path.Length == 0 ? "The file" : $"'{path}'";

    private static string JoinNames(IEnumerable<JsonPropertyInfo> properties) =>
        string.Join(", ", properties.Select(each => each.Name));

    private static string Shorten(string text) => text.Length > ShownLengthMax ? text[..ShownLengthMax] + "…" : text;

    private InvalidDataException CreateError(long offset, string sentence) =>
        new($"'{_name}', line {_text.AsSpan(0, (int)offset).Count((byte)'\n') + 1}: {sentence}");
}
