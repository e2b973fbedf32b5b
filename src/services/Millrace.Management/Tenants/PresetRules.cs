using Millrace.Core.Identity;
using Millrace.Imaging.Transforms;
using Millrace.Urls;
using Millrace.Urls.Imgproxy;

namespace Millrace.Management.Tenants;

/// <summary>Rejects a preset whose URLs would fail, before it is saved.</summary>
/// <param name="serverRules">The rules of the server's own URLs, which are read on first use.</param>
/// <param name="hasWatermark">Whether the server has a default watermark.</param>
internal sealed class PresetRules(SiteTenant site, Lazy<ImageUrlRules> serverRules, Lazy<bool> hasWatermark)
{
    /// <summary>Returns the presets in the settings, or null if none of them apply to a tenant.</summary>
    public IReadOnlyDictionary<string, string>? FindInSettings(string tenant) =>
        tenant == site.Id && serverRules.Value.Presets is { Count: > 0 } presets ? presets : null;

    /// <summary>Returns a tenant's settings with other presets.</summary>
    public Result<TenantExtras, ManagementError> Replace(
        string tenant, TenantExtras before, IReadOnlyDictionary<string, string> presets)
    {
        if (ExtrasRepository.CheckPresets(presets) is { } malformed) return ManagementError.Invalid(malformed);
        var after = before with { Presets = presets };
        var changed = presets.Except(before.Presets).Select(preset => preset.Key).ToList();
        if (changed.Find(name => FindInSettings(tenant)?.ContainsKey(name) == true) is { } taken)
        {
            return ManagementError.Invalid(
                $"The preset '{taken}' is defined in Pictures:Url:Presets. Choose another name, or change it there.");
        }

        // A preset that other settings have broken does not block this change. One that this change breaks does.
        var working = presets.Keys.Except(changed).Where(name => FindError(tenant, before, name) is null);
        foreach (var name in changed.Concat(working))
        {
            if (FindError(tenant, after, name) is { } error)
                return ManagementError.Invalid($"The preset '{name}' would not work. {error}");
        }
        return after;
    }

    private string? FindError(string tenant, TenantExtras extras, string name)
    {
        var isSite = tenant == site.Id;
        var presets = isSite ? serverRules.Value.AddPresets(extras.Presets).Presets : extras.Presets;
        var url = PresetText.Read(name, presets);
        if (!url.IsSuccess) return url.Error.ToString();
        if (!url.Value.Transform.HasImageWatermark()) return null;
        if (url.Value.WatermarkSources is not [var source])
        {
            return hasWatermark.Value
                ? null
                : "Pictures:Watermark has no default watermark. Use a text, or name an image with the option wmu.";
        }

        // The site's sources are in the settings of the edges.
        return isSite || extras.AllowsSource(source) ? null : $"The watermark '{source}' is not an allowed source.";
    }
}
