using System.Text.Json;
using Millrace.Core.Jobs;
using Millrace.Core.Originals;
using Millrace.Edge.Conversion;
using Millrace.Imaging.Text;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Imgproxy;

namespace Millrace.Edge.Jobs;

/// <summary>
/// Strictly parses a JSON job request, which contains <c>source</c>, either <c>transform</c> or <c>transforms</c>, and
/// optional fields. A transform is a query string or an object of parameters.
/// </summary>
internal static class JobRequestParser
{
    private const string Allowed = "source, transform or transforms, watermarkSource, webhook, keepSeconds";
    private static readonly string[] Fields =
        ["source", "transform", "transforms", JobRequest.WatermarkField, JobRequest.WebhookField, JobRequest.KeepField];

    private const string TransformAllowed =
        "a query string such as \"width=300&format=webp\", or a JSON object with the same parameters";

    /// <summary>Parses a UTF-8 request body.</summary>
    /// <param name="presets">The presets that a transform can name.</param>
    /// <param name="problem">The error, or null if the body is valid.</param>
    /// <returns>The request, or null if the body is invalid.</returns>
    public static JobRequest? Read(
        ReadOnlyMemory<byte> text, IReadOnlyDictionary<string, string> presets, out Problem? problem)
    {
        try
        {
            using var document = JsonDocument.Parse(text, new JsonDocumentOptions { MaxDepth = 4 });
            return Read(document.RootElement, new Draft(presets), out problem);
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            // InvalidOperationException is thrown for strings that are not valid Unicode.
            problem = JobRequest.InvalidField("body", "the content is not valid JSON", "an object with " + Allowed);
            return null;
        }
    }

    private static JobRequest? Read(JsonElement root, Draft draft, out Problem? problem)
    {
        problem = root.ValueKind == JsonValueKind.Object
            ? null
            : JobRequest.InvalidField("body", "the value must be a JSON object", "an object with " + Allowed);
        if (problem is not null) return null;
        foreach (var field in root.EnumerateObject())
        {
            problem = draft.ReadField(field);
            if (problem is not null) return null;
        }
        problem = draft.CheckRequiredFields();
        return problem is null ? draft.ToRequest() : null;
    }

    /// <summary>Accumulates the fields of a job request during parsing.</summary>
    private sealed class Draft(IReadOnlyDictionary<string, string> presets)
    {
        private readonly List<RequestedTransform> _transforms = [];
        private readonly HashSet<string> _taken = new(StringComparer.Ordinal);
        private string? _source;
        private string? _watermark;
        private string? _webhook;
        private TimeSpan? _keep;

        public Problem? ReadField(JsonProperty field)
        {
            if (!_taken.Add(field.Name))
                return JobRequest.InvalidField(field.Name, "the field is specified more than once", "a single value");
            return field.Name switch
            {
                "source" => ReadString(field, out _source),
                JobRequest.WatermarkField => ReadWatermark(field),
                JobRequest.WebhookField => ReadString(field, out _webhook),
                JobRequest.KeepField => ReadRetention(field),
                "transform" => ReadTransform(field.Name, JobTransform.DefaultName, field.Value),
                "transforms" => ReadTransforms(field.Value),
                _ => JobRequest.InvalidField(
                    Shorten(field.Name), "the field is not recognized." + NearestName.Hint(field.Name, Fields),
                    Allowed),
            };
        }

        public Problem? CheckRequiredFields()
        {
            if (_source is null)
            {
                return JobRequest.InvalidField(
                    "source", "the field is required", "original:///PATH, upload:ID, s3://bucket/key or a URL");
            }
            if (_taken.Contains("transform") == _taken.Contains("transforms"))
            {
                return JobRequest.InvalidField(
                    "transform", "specify exactly one of transform and transforms", TransformAllowed);
            }
            return null;
        }

        public JobRequest ToRequest() => new(_transforms, _source, _webhook, _keep) { WatermarkSource = _watermark };

        private Problem? ReadWatermark(JsonProperty field) => ReadString(field, out _watermark)
            ?? (OriginalPath.IsSource(_watermark)
                ? null
                : JobRequest.InvalidField(field.Name, "the watermark must be a stored original", "original:///PATH"));

        private static Problem? ReadString(JsonProperty field, out string? text)
        {
            text = field.Value.ValueKind == JsonValueKind.String ? field.Value.GetString() : null;
            return text is null ? JobRequest.InvalidField(field.Name, "the value must be a string", "a string") : null;
        }

        private Problem? ReadRetention(JsonProperty field)
        {
            var isNumber = field.Value.ValueKind == JsonValueKind.Number;
            if (!isNumber || !field.Value.TryGetInt32(out var seconds))
                return JobRequest.InvalidField(field.Name, "the value must be an integer", "a whole number of seconds");
            _keep = TimeSpan.FromSeconds(seconds);
            return null;
        }

        private Problem? ReadTransforms(JsonElement transforms)
        {
            const string allowed = "an object that maps 1 to 16 names to transforms";
            if (transforms.ValueKind != JsonValueKind.Object)
                return JobRequest.InvalidField("transforms", "the value must be a JSON object", allowed);
            foreach (var field in transforms.EnumerateObject())
            {
                if (ReadTransform("transforms." + Shorten(field.Name), field.Name, field.Value) is { } problem)
                    return problem;
            }
            return _transforms.Count == 0
                ? JobRequest.InvalidField("transforms", "the object is empty", allowed)
                : null;
        }

        private Problem? ReadTransform(string field, string name, JsonElement value)
        {
            if (!JobTransform.IsValidName(name))
                return JobRequest.InvalidField(field, "the transform name is not valid", JobTransform.NameAllowed);
            if (_transforms.Exists(one => one.Name == name))
                return JobRequest.InvalidField(field, "the transform name is used more than once", "a unique name");
            if (_transforms.Count == JobRecord.TransformsMax)
            {
                return JobRequest.InvalidField(
                    field, "too many transforms", $"at most {JobRecord.TransformsMax} transforms");
            }
            if (Parse(value) is not { } parsing)
                return JobRequest.InvalidField(field, "the value is not a valid transform", TransformAllowed);
            if (!parsing.IsSuccess) return RequestHead.ToProblem(parsing.Error) with { ClosesConnection = true };
            _transforms.Add(new(name, parsing.Value.Transform, parsing.Value.NamesPosition));
            return null;
        }

        private Result<ParsedTransform, TransformError>? Parse(JsonElement value) => value.ValueKind switch
        {
            JsonValueKind.String => PresetParser.Parse(value.GetString()!, presets),
            JsonValueKind.Object when value.EnumerateObject().All(field => IsScalar(field.Value)) =>
                PresetParser.Parse([.. value.EnumerateObject().Select(ToParameter)], presets),
            _ => (Result<ParsedTransform, TransformError>?)null,
        };

        private static bool IsScalar(JsonElement value) =>
            value.ValueKind is not (JsonValueKind.Object or JsonValueKind.Array or JsonValueKind.Null);

        private static KeyValuePair<string, string> ToParameter(JsonProperty field) => new(
            field.Name,
            field.Value.ValueKind == JsonValueKind.String ? field.Value.GetString()! : field.Value.GetRawText());

        private static string Shorten(string name) => name.Length <= 40 ? name : name[..40];
    }
}
