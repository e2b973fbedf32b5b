using System.Text.Json;
using System.Text.Json.Serialization;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Imgproxy;

namespace Millrace.Edge.Jobs;

/// <summary>A transform in a JSON request: a query string, or an object with the same parameters.</summary>
/// <param name="Parse">Parses the transform with the presets that it can name.</param>
[JsonConverter(typeof(Converter))]
internal sealed record TransformDto(
    Func<IReadOnlyDictionary<string, string>, Result<ParsedTransform, TransformError>> Parse)
{
    public const string Allowed =
        "a query string such as \"width=300&format=webp\", or a JSON object with the same parameters";

    private sealed class Converter : JsonConverter<TransformDto>
    {
        public override bool HandleNull => true;

        public override TransformDto Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            if (reader.TokenType == JsonTokenType.String)
            {
                var query = reader.GetString()!;
                return new(presets => PresetParser.Parse(query, presets));
            }
            if (reader.TokenType != JsonTokenType.StartObject) throw new JsonException();
            var parameters = JsonElement.ParseValue(ref reader).EnumerateObject().Select(ToParameter).ToArray();
            return new(presets => PresetParser.Parse(parameters, presets));
        }

        public override void Write(Utf8JsonWriter writer, TransformDto value, JsonSerializerOptions options) =>
            throw new NotSupportedException("Only requests contain this form of a transform.");

        private static KeyValuePair<string, string> ToParameter(JsonProperty field) => field.Value.ValueKind switch
        {
            JsonValueKind.Object or JsonValueKind.Array or JsonValueKind.Null => throw new JsonException(),
            JsonValueKind.String => new(field.Name, field.Value.GetString()!),
            _ => new(field.Name, field.Value.GetRawText()),
        };
    }
}
