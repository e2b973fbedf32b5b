using Millrace.Imaging.Transforms;
using Millrace.Urls.Queries;

namespace Millrace.Urls.ImageSharp;

/// <summary>
/// Reads the commands that change pixels. ImageSharp.Web runs its steps in the order of the query, and this class
/// expresses that order in the fixed order of a transform.
/// </summary>
internal static class ImageSharpCommands
{
    /// <summary>The commands of the resizing step, which runs at the position of the first of them.</summary>
    public static readonly string[] Resize =
        ["width", "height", "rmode", "ranchor", "rxy", "rcolor", "rsampler", "orient", "compand"];

    // Three rows of three.
    private static readonly string[] Anchors =
        ["topleft", "top", "topright", "left", "center", "right", "bottomleft", "bottom", "bottomright"];

    private static readonly string[] Samplers =
        ["nearest", "nearestneighbor", "triangle", "bicubic", "lanczos2", "lanczos3"];

    private static readonly Color Black = new(0, 0, 0);

    /// <summary>Returns the approximate transform, and the layout that makes it exact for a source.</summary>
    /// <param name="isJpeg">Whether ImageSharp.Web would write a JPEG, in which transparent padding is black.</param>
    public static (Transform Transform, ImageSharpLayout Layout) Read(QueryOptions options, bool isJpeg)
    {
        // Results are always upright, which is also how a browser displays those of autoorient=false.
        options.ReadChoice("autoorient", "true", "false");
        options.ReadChoice("orient", "true");
        options.ReadChoice("compand", "false");
        var (layout, background) = (ReadCrop(options, ReadSize(options)), options.Read("bgcolor", ParseColor));
        var padding = options.Read("rcolor", ParseColor) ?? default;
        if (background is { } below && FollowsResize(options, "bgcolor")) padding = Composite(padding, below);
        if (layout.Pads()) layout = layout with { Padding = Composite(padding, isJpeg ? Black : default) };
        var transform = new Transform
        {
            Background = background,
            Interpolation = ReadSampler(options),
            Metadata = MetadataPolicy.Copyright,
        };
        return (layout.Approximate(transform), layout);
    }

    private static ImageSharpLayout ReadSize(QueryOptions options)
    {
        var anchor = Array.IndexOf(Anchors, options.ReadChoice("ranchor", Anchors) ?? "center");
        return new()
        {
            Width = options.ReadInteger("width", 0, Transform.SideMax) ?? 0,
            Height = options.ReadInteger("height", 0, Transform.SideMax) ?? 0,
            Mode = options.ReadChoice("rmode", "crop", "pad", "boxpad", "max", "min", "stretch", "manual") switch
            {
                null => ImageSharpMode.Crop,
                "manual" => ImageSharpMode.Stretch,
                var name => Enum.Parse<ImageSharpMode>(name, ignoreCase: true),
            },
            Anchor = (anchor % 3, anchor / 3),
            Focus = options.Read<(float, float)>("rxy", text => ParseFractions(text) is [var x, var y] ? (x, y) : null),
        };
    }

    // A transform cannot crop its padding.
    private static ImageSharpLayout ReadCrop(QueryOptions options, ImageSharpLayout layout)
    {
        if (options.Read("cc", ParseMargins) is not { } margins || margins == default) return layout;
        var isLast = FollowsResize(options, "cc") && layout.Resizes();
        if (isLast && layout.Pads()) options.Ignore("order", "cc after padding");
        return layout with { Crop = margins, CropsLast = isLast && !layout.Pads() };
    }

    private static Interpolation ReadSampler(QueryOptions options) =>
        options.ReadChoice("rsampler", Samplers) switch
        {
            "nearest" or "nearestneighbor" => Interpolation.Nearest,
            "triangle" => Interpolation.Linear,
            "lanczos2" => Interpolation.Lanczos2,
            _ => Interpolation.Lanczos3,
        };

    private static bool FollowsResize(QueryOptions options, string name) =>
        options.GetPosition(name) > options.GetPosition(Resize);

    private static CropMargins? ParseMargins(string text) =>
        ParseFractions(text) is [var left, var top, var right, var bottom] && left + right < 1 && top + bottom < 1
            ? new(left, top, right, bottom)
            : null;

    private static float[]? ParseFractions(string text) =>
        UrlNumbers.ParseList(text)?.Select(value => (float)Math.Clamp(value, 0, 1)).ToArray();

    private static Color? ParseColor(string text) =>
        UrlNumbers.ParseList(text)?.Select(value => (byte)Math.Clamp(value, 0, byte.MaxValue)).ToArray() switch
        {
            [var red, var green, var blue] => new(red, green, blue),
            [var red, var green, var blue, var alpha] => new(red, green, blue, alpha),
            _ => CssColor.Parse(text),
        };

    private static Color Composite(Color top, Color below)
    {
        var visible = below.Alpha * (byte.MaxValue - top.Alpha) / (double)byte.MaxValue;
        var alpha = top.Alpha + visible;
        return alpha == 0
            ? default
            : new(Mix(top.Red, below.Red), Mix(top.Green, below.Green), Mix(top.Blue, below.Blue), ToByte(alpha));

        byte Mix(byte over, byte under) => ToByte(((over * top.Alpha) + (under * visible)) / alpha);
        static byte ToByte(double value) => (byte)Math.Round(value);
    }
}
