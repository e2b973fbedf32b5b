using System.Text.Json;
using Millrace.Core.Jobs;
using Millrace.Edge.Conversion;
using Millrace.Imaging.Text;
using Millrace.Imaging.Transforms;

namespace Millrace.Edge.Api.Jobs;

/// <summary>
/// Strictly parses a JSON job request, which contains <c>source</c>, either <c>transform</c> or <c>transforms</c>, and
/// optional fields. A transform is a query string or an object of parameters.
/// </summary>
internal static class JobForm
{
    private const string Allowed = "source, transform or transforms, webhook, keepSeconds";
    private static readonly string[] Fields =
        ["source", "transform", "transforms", JobRequest.WebhookField, JobRequest.KeepField];

    private const string TransformAllowed =
        "a query string such as \"width=300&format=webp\", or an object of its parameters";

    /// <summary>Parses a UTF-8 request body.</summary>
    /// <param name="problem">The error, or null if the body is valid.</param>
    /// <returns>The request, or null if the body is invalid.</returns>
    public static JobRequest? Read(ReadOnlyMemory<byte> text, out Problem? problem)
    {
        try
        {
            using var document = JsonDocument.Parse(text, new JsonDocumentOptions { MaxDepth = 4 });
            return Read(document.RootElement, out problem);
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            // InvalidOperationException is thrown for strings that are not valid Unicode.
            problem = JobRequest.Bad("body", "the content is not valid JSON", "an object with " + Allowed);
            return null;
        }
    }

    private static JobRequest? Read(JsonElement root, out Problem? problem)
    {
        problem = root.ValueKind == JsonValueKind.Object
            ? null
            : JobRequest.Bad("body", "the value must be a JSON object", "an object with " + Allowed);
        if (problem is not null) return null;
        var draft = new Draft();
        foreach (var field in root.EnumerateObject())
        {
            problem = draft.Take(field);
            if (problem is not null) return null;
        }
        problem = draft.Missing();
        return problem is null ? draft.ToRequest() : null;
    }

    /// <summary>Accumulates the fields of a job request during parsing.</summary>
    private sealed class Draft
    {
        private readonly List<(string Name, Transform Transform)> _transforms = [];
        private readonly HashSet<string> _taken = new(StringComparer.Ordinal);
        private string? _source;
        private string? _webhook;
        private TimeSpan? _keep;

        public Problem? Take(JsonProperty field)
        {
            if (!_taken.Add(field.Name))
                return JobRequest.Bad(field.Name, "the field is specified more than once", "a single value");
            return field.Name switch
            {
                "source" => Text(field, out _source),
                JobRequest.WebhookField => Text(field, out _webhook),
                JobRequest.KeepField => Seconds(field),
                "transform" => TakeTransform(field.Name, JobTransform.DefaultName, field.Value),
                "transforms" => TakeTransforms(field.Value),
                _ => JobRequest.Bad(
                    Shorten(field.Name), "the field is not recognized." + NearestName.Hint(field.Name, Fields),
                    Allowed),
            };
        }

        public Problem? Missing()
        {
            if (_source is null)
                return JobRequest.Bad("source", "the field is required", "upload:ID, s3://bucket/key or a URL");
            if (_taken.Contains("transform") == _taken.Contains("transforms"))
                return JobRequest.Bad("transform", "specify exactly one of transform and transforms", TransformAllowed);
            return null;
        }

        public JobRequest ToRequest() => new(_transforms, _source, _webhook, _keep);

        private static Problem? Text(JsonProperty field, out string? text)
        {
            text = field.Value.ValueKind == JsonValueKind.String ? field.Value.GetString() : null;
            return text is null ? JobRequest.Bad(field.Name, "the value must be a string", "a string") : null;
        }

        private Problem? Seconds(JsonProperty field)
        {
            var isNumber = field.Value.ValueKind == JsonValueKind.Number;
            if (!isNumber || !field.Value.TryGetInt32(out var seconds))
                return JobRequest.Bad(field.Name, "the value must be an integer", "a whole number of seconds");
            _keep = TimeSpan.FromSeconds(seconds);
            return null;
        }

        private Problem? TakeTransforms(JsonElement transforms)
        {
            const string allowed = "an object that maps 1 to 16 names to transforms";
            if (transforms.ValueKind != JsonValueKind.Object)
                return JobRequest.Bad("transforms", "the value must be a JSON object", allowed);
            foreach (var field in transforms.EnumerateObject())
            {
                if (TakeTransform("transforms." + Shorten(field.Name), field.Name, field.Value) is { } problem)
                    return problem;
            }
            return _transforms.Count == 0 ? JobRequest.Bad("transforms", "the object is empty", allowed) : null;
        }

        private Problem? TakeTransform(string field, string name, JsonElement value)
        {
            if (!JobTransform.IsName(name))
                return JobRequest.Bad(field, "the transform name is not valid", JobTransform.NameAllowed);
            if (_transforms.Exists(one => one.Name == name))
                return JobRequest.Bad(field, "the transform name is used more than once", "a unique name");
            if (_transforms.Count == JobRecord.TransformsMax)
                return JobRequest.Bad(field, "too many transforms", $"at most {JobRecord.TransformsMax} transforms");
            if (Parse(value) is not { } parsing)
                return JobRequest.Bad(field, "the value is not a valid transform", TransformAllowed);
            if (parsing.Refusal is { } refusal) return RequestHead.Of(refusal) with { Closes = true };
            _transforms.Add((name, parsing.Transform!));
            return null;
        }

        private static TransformParsing? Parse(JsonElement value) => value.ValueKind switch
        {
            JsonValueKind.String => TransformParser.Parse(value.GetString()!),
            JsonValueKind.Object when value.EnumerateObject().All(field => IsPlain(field.Value)) =>
                TransformParser.Parse(value.EnumerateObject().Select(
                    field => new KeyValuePair<string, string>(field.Name, Plain(field.Value)))),
            _ => null,
        };

        private static bool IsPlain(JsonElement value) =>
            value.ValueKind is not (JsonValueKind.Object or JsonValueKind.Array or JsonValueKind.Null);

        private static string Plain(JsonElement value) =>
            value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText();

        private static string Shorten(string name) => name.Length <= 40 ? name : name[..40];
    }
}
