using System.Text.Json;
using System.Text.Json.Serialization;

namespace Millrace.Drills.History;

/// <summary>Serializes history entries as JSON lines.</summary>
internal static class HistorySerializer
{
    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
    };

    // Always writes the index, time and type, and omits other fields when they are empty.
    private static readonly JsonSerializerOptions WriteOptions = CreateWriteOptions();

    /// <summary>Serializes an entry as one line.</summary>
    public static string Write(HistoryEntry entry) => JsonSerializer.Serialize(entry, WriteOptions);

    /// <summary>Parses a line that <see cref="Write"/> produced.</summary>
    /// <exception cref="JsonException">The line is not a valid entry.</exception>
    public static HistoryEntry Read(string line) =>
        JsonSerializer.Deserialize<HistoryEntry>(line, Options) ?? throw new JsonException("The line is null.");

    private static JsonSerializerOptions CreateWriteOptions()
    {
        var resolver = new System.Text.Json.Serialization.Metadata.DefaultJsonTypeInfoResolver();
        resolver.Modifiers.Add(type =>
        {
            foreach (var property in type.Properties)
            {
                if (property.Name is "index" or "tNs" or "type") property.ShouldSerialize = static (_, _) => true;
                else if (property.PropertyType == typeof(string))
                    property.ShouldSerialize = static (_, value) => value is string { Length: > 0 };
                else property.ShouldSerialize = static (_, value) => value is not (0 or 0L);
            }
        });
        return new JsonSerializerOptions(Options)
        {
            DefaultIgnoreCondition = JsonIgnoreCondition.Never,
            TypeInfoResolver = resolver,
        };
    }
}
