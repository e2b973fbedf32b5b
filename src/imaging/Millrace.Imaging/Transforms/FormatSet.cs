using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Transforms;

/// <summary>
/// Additional candidate output formats. The image is encoded in each format and the smallest result is returned.
/// </summary>
[Flags]
public enum FormatSet
{
    /// <summary>No additional formats.</summary>
    None = 0,

    /// <summary>JPEG. Used only if the image has no transparent pixels.</summary>
    Jpeg = 1,

    Png = 2,

    Webp = 4,

    Avif = 8,
}

/// <summary>Parses, formats and enumerates <see cref="FormatSet"/> values.</summary>
public static class FormatSets
{
    private static readonly (FormatSet One, ImageFormat Format)[] Members =
    [
        (FormatSet.Jpeg, ImageFormat.Jpeg), (FormatSet.Png, ImageFormat.Png), (FormatSet.Webp, ImageFormat.Webp),
        (FormatSet.Avif, ImageFormat.Avif),
    ];

    internal static ParameterValue<FormatSet> Value { get; } =
        new("a comma-separated list of jpeg, png, webp and avif", Read);

    public static IEnumerable<ImageFormat> Formats(this FormatSet set) =>
        Members.Where(member => set.HasFlag(member.One)).Select(member => member.Format);

    /// <summary>Returns a set with one format, or an empty set if the format cannot be a candidate.</summary>
    public static FormatSet From(ImageFormat format)
    {
        // A loop avoids the delegate allocation that a predicate search would add to every image URL.
        foreach (var (one, member) in Members)
        {
            if (member == format) return one;
        }
        return FormatSet.None;
    }

    internal static string? ToText(FormatSet set) =>
        set == FormatSet.None ? null : string.Join(',', set.Formats().Select(format => format.Name()));

    private static bool Read(string text, out FormatSet value)
    {
        value = FormatSet.None;
        foreach (var name in text.Split(','))
        {
            var one = ImageFormats.Parse(name) is { } format ? From(format) : FormatSet.None;
            if (one == FormatSet.None) return false;
            value |= one;
        }
        return true;
    }
}
