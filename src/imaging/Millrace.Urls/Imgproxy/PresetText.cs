using Millrace.Primitives;

namespace Millrace.Urls.Imgproxy;

/// <summary>Reads a preset, which is written either as URL options or as the query of an API request.</summary>
public static class PresetText
{
    /// <summary>Returns whether a preset is a query, such as <c>width=300</c>.</summary>
    public static bool IsQuery(string preset) => preset.Length == 0 || OptionReader.IsQuery(preset);

    /// <summary>Parses a URL that has only one preset, so that its errors appear before a visitor sees them.</summary>
    /// <param name="presets">All presets by name, because a preset can refer to others.</param>
    public static Result<ImageUrl, ImageUrlError> Read(string name, IReadOnlyDictionary<string, string> presets)
    {
        // The default preset would apply too, and its errors are its own.
        var others = presets.ToDictionary();
        if (name != OptionReader.DefaultPreset && others.ContainsKey(OptionReader.DefaultPreset))
            others[OptionReader.DefaultPreset] = "";
        var rules = ImageUrlRules.Default with { Defaults = "preset:" + name, Presets = others };
        return ImageUrlReader.Read("/unsafe/plain/local:///any", rules);
    }
}
