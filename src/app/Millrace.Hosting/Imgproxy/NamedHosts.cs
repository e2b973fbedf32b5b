using Microsoft.Extensions.Options;
using Millrace.Edge.Delivery;
using Millrace.Edge.Delivery.Pipeline;
using Millrace.Edge.Delivery.Sources;
using Millrace.Urls;
using Millrace.Urls.Imgproxy;

namespace Millrace.Hosting.Imgproxy;

/// <summary>Collects the hosts that the operator has named in any setting.</summary>
internal static class NamedHosts
{
    public static PrivateHosts Create(IServiceProvider services)
    {
        var rules = services.GetRequiredService<ImageUrlRules>();
        var sources = services.GetRequiredService<IOptions<SourceOptions>>().Value;
        var serving = services.GetRequiredService<IOptions<ImageServingOptions>>().Value;
        var watermark = services.GetRequiredService<IOptions<WatermarkOptions>>().Value;
        return new(
        [
            rules.BaseUrl, serving.Fallback, watermark.Source, .. sources.Allowed, .. sources.AlsoAllowed,
            .. sources.Origins.Select(origin => origin.Prefix),
            .. rules.Replacements.Select(rule => rule.Replacement),
            .. serving.Dialects.SelectMany(mount => mount.Sources.Append(mount.BaseUrl ?? "")),
            .. rules.Presets.Keys.SelectMany(name => GetPresetSources(name, rules)),
        ]);
    }

    // A preset can name a watermark and a fallback image.
    private static IEnumerable<string> GetPresetSources(string name, ImageUrlRules rules)
    {
        var alone = ImageUrlRules.Default with { Defaults = "preset:" + name, Presets = rules.Presets };
        var url = ImageUrlReader.Read("/unsafe/plain/local:///any", alone).Value!;
        return new ParsedImageUrl(url).GetSources();
    }
}
