using Millrace.Imaging.Transforms;
using Millrace.Primitives;

namespace Millrace.Urls.Imgproxy;

/// <summary>
/// Parses a transform like <see cref="TransformParser"/>, and also accepts the <c>preset</c> parameter. The presets are
/// applied in order, and the other parameters override them.
/// </summary>
public static class PresetParser
{
    /// <summary>The name of the parameter, whose value is a comma-separated list of preset names.</summary>
    public const string Parameter = "preset";

    private const int PresetsMax = 16;

    /// <summary>Parses a percent-encoded query string.</summary>
    /// <param name="presets">The presets by name, as in <see cref="ImageUrlRules.Presets"/>.</param>
    public static Result<ParsedTransform, TransformError> Parse(
        string query, IReadOnlyDictionary<string, string> presets) =>
        query.Length <= TransformParser.QueryLengthMax && query.Contains(Parameter, StringComparison.Ordinal)
        && Decode(query) is { } parameters
            ? Parse(parameters, presets)
            : TransformParser.Parse(query);

    /// <summary>Parses decoded name-value pairs, in any order.</summary>
    public static Result<ParsedTransform, TransformError> Parse(
        IReadOnlyList<KeyValuePair<string, string>> parameters, IReadOnlyDictionary<string, string> presets)
    {
        var lists = parameters.Where(each => each.Key == Parameter).Select(each => each.Value).ToList();
        if (lists.Count == 0) return TransformParser.Parse(parameters);
        var names = lists[0].Split(',');
        if (lists.Count > 1 || names.Length > PresetsMax)
            return Reject(lists[^1], $"one comma-separated list of at most {PresetsMax} presets");
        var inherited = new Dictionary<string, string>(StringComparer.Ordinal);
        var namesPosition = false;
        foreach (var name in names)
        {
            if (Expand(name, presets, ref namesPosition) is not { } values)
                return Reject(name, ImageUrlError.ExistingPreset);
            foreach (var (key, value) in values) inherited[key] = value;
        }
        foreach (var (key, _) in parameters) inherited.Remove(key);
        var result = TransformParser.Parse(inherited.Concat(parameters.Where(each => each.Key != Parameter)));
        return result.IsSuccess && namesPosition ? result.Value with { NamesPosition = true } : result;
    }

    private static List<KeyValuePair<string, string>>? Expand(
        string name, IReadOnlyDictionary<string, string> presets, ref bool namesPosition)
    {
        if (!presets.TryGetValue(name, out var text)) return null;
        if (text.Length == 0 || OptionReader.IsQuery(text)) return Decode(text);

        // The default preset applies to every image URL, but to an API request only if the request names it.
        var rules = ImageUrlRules.Default with
        {
            Defaults = text,
            Presets = presets.Where(each => each.Key != OptionReader.DefaultPreset).ToDictionary(),
        };
        if (ImageUrlReader.Read("/unsafe/plain/local:///any", rules).Value is not { } url) return null;
        namesPosition |= url.NamesPosition;
        return Decode(TransformSerializer.Write(url.GetKnownTransform()));
    }

    // Returns null if the encoding is invalid.
    private static List<KeyValuePair<string, string>>? Decode(string query)
    {
        List<KeyValuePair<string, string>> decoded = [];
        foreach (var (name, value) in QueryStringParser.Split(query))
        {
            if ((QueryStringParser.Decode(name), QueryStringParser.Decode(value)) is not ({ } key, { } text))
                return null;
            decoded.Add(new(key, text));
        }
        return decoded;
    }

    private static TransformError Reject(string value, string allowed) =>
        TransformError.Create(Parameter, value, allowed);
}
