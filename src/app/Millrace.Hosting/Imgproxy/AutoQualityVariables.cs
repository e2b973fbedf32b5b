using Millrace.Urls;
using Millrace.Urls.Imgproxy;

namespace Millrace.Hosting.Imgproxy;

/// <summary>Checks the variables that together set the default of <c>autoquality</c>.</summary>
internal static class AutoQualityVariables
{
    /// <summary>Returns an error message if the variables are invalid; otherwise, null.</summary>
    public static string? FindError(Variables all)
    {
        var given = ImgproxyVariable.All.Where(each => IsMember(each.Name) && all.Find(each.Name) is not null).ToList();
        if (given.Count == 0) return null;
        var options = given.SelectMany(each => each.Map(all.Find(each.Name)!, all)).Select(setting => setting.Value);
        var rules = ImageUrlRules.Default with { Defaults = string.Join('/', options) };
        if (ImageUrlReader.Read("/unsafe/plain/local:///image", rules).Error is null) return null;
        return $"These variables are invalid: {string.Join(", ", given.Select(each => Variables.Prefix + each.Name))}. "
            + "The method must be none, size or dssim, and size needs IMGPROXY_AUTOQUALITY_TARGET in bytes. The "
            + "qualities must be from 1 to 100, and a DSSIM from 0.0001 to 0.5.";
    }

    private static bool IsMember(string name) => name.StartsWith("AUTOQUALITY_", StringComparison.Ordinal);
}
