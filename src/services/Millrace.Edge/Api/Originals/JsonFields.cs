using System.Text.Json;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Api.Originals;

/// <summary>Reads a flat JSON object into a record. An error names the field and its allowed values.</summary>
internal sealed class JsonFields<T>
    where T : class
{
    private readonly OrderedDictionary<string, (string Allowed, Func<T, JsonElement, T?> Read)> _fields =
        new(StringComparer.Ordinal);

    private readonly HashSet<string> _nullable = [];

    private string Names => string.Join(", ", _fields.Keys);

    /// <param name="read">Returns the record with the field, or null if the value is invalid.</param>
    public JsonFields<T> Add(string name, string allowed, Func<T, JsonElement, T?> read)
    {
        _fields.Add(name, (allowed, read));
        return this;
    }

    /// <summary>Adds a field whose null value is passed to <paramref name="read"/> instead of being ignored.</summary>
    public JsonFields<T> AddNullable(string name, string allowed, Func<T, JsonElement, T?> read)
    {
        _nullable.Add(name);
        return Add(name, allowed, read);
    }

    public JsonFields<T> AddText(string name, Func<T, string, T> set) => Add(
        name, "a string",
        (request, value) => value.ValueKind == JsonValueKind.String ? set(request, value.GetString()!) : null);

    public JsonFields<T> AddFlag(string name, Func<T, bool, T> set) => Add(
        name, "true or false",
        (request, value) =>
            value.ValueKind is JsonValueKind.True or JsonValueKind.False ? set(request, value.GetBoolean()) : null);

    public JsonFields<T> AddInteger(string name, long maximum, Func<T, long, T> set) => Add(
        name, maximum == long.MaxValue ? "a positive integer" : $"an integer from 1 to {maximum}",
        (request, value) => value.ValueKind == JsonValueKind.Number && value.TryGetInt64(out var number)
            && number >= 1 && number <= maximum ? set(request, number) : null);

    /// <summary>Applies the fields of a body to a record that has the defaults, or returns an error.</summary>
    public Problem? Read(ReadOnlyMemory<byte> text, ref T request)
    {
        try
        {
            using var document = JsonDocument.Parse(text);
            foreach (var field in document.RootElement.EnumerateObject())
            {
                if (field.Value.ValueKind == JsonValueKind.Null && !_nullable.Contains(field.Name)) continue;
                if (Apply(field, ref request) is { } problem) return problem;
            }
            return null;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            // InvalidOperationException is thrown if the body is not an object or a string is not valid Unicode.
            return Problem.Create(ProblemKinds.BadRequest, $"The body must be a JSON object with the fields {Names}.");
        }
    }

    private Problem? Apply(JsonProperty field, ref T request)
    {
        if (_fields.TryGetValue(field.Name, out var reader))
        {
            var changed = reader.Read(request, field.Value);
            request = changed ?? request;
            return changed is null ? OriginalRequest.BadParameter(field.Name, reader.Allowed) : null;
        }
        var name = UnknownName.Truncate(field.Name);
        return Problem.Create(ProblemKinds.BadParameter, $"The field '{name}' is not recognized.") with
        {
            Parameter = name,
            Allowed = Names,
        };
    }
}
