using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Transforms;

/// <summary>Formats of which the smallest result is taken.</summary>
[Flags]
public enum FormatSet
{
    /// <summary>None but the one that is named.</summary>
    None = 0,

    /// <summary>JPEG, where nothing is transparent.</summary>
    Jpeg = 1,

    Png = 2,

    /// <summary>WebP.</summary>
    Webp = 4,

    Avif = 8,
}

/// <summary>Names and members of <see cref="FormatSet"/>.</summary>
public static class FormatSets
{
    private static readonly (FormatSet One, ImageFormat Format)[] Members =
    [
        (FormatSet.Jpeg, ImageFormat.Jpeg), (FormatSet.Png, ImageFormat.Png), (FormatSet.Webp, ImageFormat.Webp),
        (FormatSet.Avif, ImageFormat.Avif),
    ];

    internal static ParameterValue<FormatSet> Value { get; } =
        new("jpeg, png, webp and avif, as many as needed, with commas between them", Read);

    public static IEnumerable<ImageFormat> Formats(this FormatSet set) =>
        Members.Where(member => set.HasFlag(member.One)).Select(member => member.Format);

    /// <summary>The set with this format alone; none for one that cannot be in a set.</summary>
    public static FormatSet Of(ImageFormat format)
    {
        // A search by a delegate would make one for each picture's URL.
        foreach (var (one, member) in Members)
        {
            if (member == format) return one;
        }
        return FormatSet.None;
    }

    internal static string? Text(FormatSet set) =>
        set == FormatSet.None ? null : string.Join(',', set.Formats().Select(format => format.Name()));

    private static bool Read(string text, out FormatSet value)
    {
        value = FormatSet.None;
        foreach (var name in text.Split(','))
        {
            var one = ImageFormats.Parse(name) is { } format ? Of(format) : FormatSet.None;
            if (one == FormatSet.None) return false;
            value |= one;
        }
        return true;
    }
}
