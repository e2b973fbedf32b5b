namespace Millrace.Urls.Imgproxy;

/// <summary>Combines the presets that a site has saved with those in the settings.</summary>
internal static class SavedPresets
{
    /// <summary>
    /// Returns the presets of both. A name can be in both if the settings gained it later. The saved preset then
    /// applies, unless the one in the settings hides or marks the image.
    /// </summary>
    public static Dictionary<string, string> Merge(
        IReadOnlyDictionary<string, string> settings, IReadOnlyDictionary<string, string> saved)
    {
        var all = settings.ToDictionary();
        foreach (var (name, options) in saved)
        {
            var isProtected = settings.ContainsKey(name) && EditsContent(name, settings);
            if (!isProtected) all[name] = options;
        }
        return all;
    }

    private static bool EditsContent(string name, IReadOnlyDictionary<string, string> presets)
    {
        var relevant = presets.Where(each => each.Key == name || each.Key != OptionReader.DefaultPreset);
        var rules = ImageUrlRules.Default with { Defaults = "preset:" + name, Presets = relevant.ToDictionary() };
        var result = ImageUrlReader.Read("/unsafe/plain/local:///any", rules);
        return !result.IsSuccess || result.Value.EditsContent();
    }
}
