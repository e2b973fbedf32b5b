using System.Buffers.Text;
using System.Globalization;
using System.Text;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Imgproxy;

/// <summary>Formats the parameters of a transform as URL options, for <see cref="UrlOptionWriter"/>.</summary>
internal static class UrlOptionSyntax
{
    public const string AutoFormat = "f:auto";

    private static readonly string[] PositionNames =
        ["ce", "sm", "no", "so", "ea", "we", "noea", "nowe", "soea", "sowe"];

    // Each entry formats the canonical value of a parameter. An entry returns null if URLs have no such option.
    private static readonly Dictionary<string, Func<string, Transform, string?>> Options = new(StringComparer.Ordinal)
    {
        ["width"] = Rename("w"),
        ["height"] = Rename("h"),
        ["fit"] = (value, _) => FormatFit(value),
        ["min-width"] = Rename("mw"),
        ["min-height"] = Rename("mh"),
        ["side-limit"] = Rename("mrd"),
        ["zoom"] = Rename("z"),
        ["density"] = Rename("dpr"),
        ["enlarge"] = (_, _) => "el:1",
        ["extend-ratio"] = (_, t) => "exar:1" + FormatExtendGravity(t),
        ["resampling"] = Rename("ra"),
        ["page"] = Rename("pg"),
        ["pages"] = Rename("pgs"),
        ["thumbnail"] = (_, _) => "eth:1",
        ["video-second"] = Rename("vts"),
        ["video-keyframe"] = (_, _) => "vtk:1",
        ["crop"] = (_, t) => $"c:{FormatCropSide(t.Crop!.Width)}:{FormatCropSide(t.Crop.Height)}"
            + (t.CropGravity is { } gravity ? ":" + Format(gravity) : ""),
        // A quarter turn inverts the ratio, which needs more digits to be inverted again.
        ["crop-ratio"] = (_, t) =>
            FormattableString.Invariant($"car:{t.CropRatio!.Value:0.#########}{(t.CropRatio.Grows ? ":1" : "")}"),
        ["gravity"] = (_, t) => "g:" + Format(t.Gravity),
        ["face-crop"] = Rename("c_obj"),
        ["face-position"] = (_, t) => "op:" + (t.FacePosition!.Point is { } point ? Format(point) : "prop"),
        ["auto-orient"] = (_, _) => "ar:0",
        ["rotate"] = Rename("rot"),
        ["flip"] = (_, t) => t.Flip == Flip.Horizontal ? "fl:1" : "fl:0:1",
        ["trim"] = FormatTrim,
        ["padding"] = Rename("pd"),
        ["background"] = (_, t) => "bg:" + Format(t.Background!.Value),
        ["blur"] = Rename("bl"),
        ["sharpen"] = Rename("sh"),
        ["pixelate"] = Rename("pix"),
        ["unsharp"] = (_, t) =>
            $"ush:{(t.Unsharp!.Always ? "always" : "auto")}:{Format(t.Unsharp.Weight)}:{Format(t.Unsharp.Divider)}",
        ["blur-areas"] = Rename("ba"),
        ["blur-faces"] = (value, _) => $"bd:{value}:face",
        ["progressive-blur"] = Rename("pbl"),
        ["brightness"] = Rename("br"),
        ["contrast"] = Rename("co"),
        ["saturation"] = Rename("sa"),
        ["monochrome"] = Rename("mc"),
        ["duotone"] = Rename("dt"),
        ["colorize"] = (value, t) => Rename("col")(value.Replace("keep-alpha", "1", StringComparison.Ordinal), t),
        ["gradient"] = Rename("gr"),
        ["watermark"] = (_, t) => FormatWatermark(t.Watermark!),
        ["watermark-size"] = (_, t) => t.Watermark!.Size is { Width.IsShare: false, Height.IsShare: false } size
            && size != default ? $"wms:{Format(size.Width)}:{Format(size.Height)}" : null,
        ["watermark-rotate"] = Rename("wmr"),
        ["watermark-shadow"] = Rename("wmsh"),
        ["format"] = (value, _) => value == "jpeg" ? "f:jpg" : "f:" + value,
        ["quality"] = Rename("q"),
        ["max-bytes"] = Rename("mb"),
        ["auto-quality"] = Rename("aq"),
        ["dpi"] = Rename("dpi"),
        ["lossless"] = (_, _) => "webpo:lossless",
        ["near-lossless"] = (_, _) => "webpo:near_lossless",
        ["subsampling"] = (value, t) => t.Format == ImageFormat.Jpeg ? null : "avifo:" + value,
        ["metadata"] = (_, t) => t.Metadata == MetadataPolicy.Keep ? "sm:0" : null,
        ["color"] = (_, _) => "scp:0",
        ["frames"] = (_, t) => t.FramesMax == 1 ? "da:1" : null,
        ["hdr"] = (_, _) => "ph:1",
    };

    public static IEnumerable<string> Write(Transform transform) => TransformParameters.All
        .Select(parameter => parameter.Write(transform) is { } value
            ? Options.GetValueOrDefault(parameter.Name)?.Invoke(value, transform)
            : null)
        .Concat(WriteCompoundOptions(transform)).OfType<string>();

    // These options depend on several parameters.
    private static IEnumerable<string?> WriteCompoundOptions(Transform t)
    {
        if (t.Extend || t.Fit == Fit.Contain) yield return "ex:1" + FormatExtendGravity(t);
        if (t.Background is { Alpha: < byte.MaxValue } color) yield return "bga:" + Format(color.Alpha / 255m);
        if (t.Watermark is { IsText: true } mark)
            yield return "wmt:" + ToBase64(mark.Source[Watermark.Text.Length..]);
        if (t.Format != ImageFormat.Png) yield return FormatJpegOptions(t);
        if (t.Format != ImageFormat.Jpeg) yield return FormatPngOptions(t);
    }

    private static Func<string, Transform, string?> Rename(string option) =>
        (value, _) => $"{option}:{value.Replace(',', ':')}";

    private static string? FormatFit(string fit) => fit switch
    {
        "cover" => "rt:fill",
        "cover-down" => "rt:fill-down",
        "fill" or "stretch" => "rt:force",
        "auto" => "rt:auto",
        _ => null,
    };

    private static string FormatExtendGravity(Transform t) =>
        (t.ExtendGravity ?? t.Gravity) is { Kind: GravityKind.Point } gravity && gravity != Gravity.Center
            ? ":" + Format(gravity)
            : "";

    // In a URL, the color ff00ff stands for transparent pixels.
    private static string FormatTrim(string threshold, Transform t)
    {
        var color = t.TrimColor switch { null => "", { Alpha: 0 } => "ff00ff", { } opaque => Format(opaque) };
        var axes = t.TrimEqual == Axes.None
            ? ""
            : $"{Format(t.TrimEqual.HasFlag(Axes.Horizontal))}:{Format(t.TrimEqual.HasFlag(Axes.Vertical))}";
        return $"t:{threshold}:{color}:{axes}".TrimEnd(':');
    }

    private static string FormatWatermark(Watermark mark)
    {
        var (position, x, y) = mark.Tiles is { } gaps
            ? (gaps.IsChessboard ? "ch" : "re", gaps.X, gaps.Y)
            : (FindName(mark.Gravity) ?? "ce", mark.Gravity.OffsetX, mark.Gravity.OffsetY);
        var scale = mark.Size is { Width.IsShare: true } size ? ":" + Format(size.Width) : "";
        return $"wm:{Format(mark.OpacityPercent / 100)}:{position}:{Format(x)}:{Format(y)}{scale}";
    }

    private static string? FormatJpegOptions(Transform t)
    {
        var jpeg = t.Jpeg ?? JpegDetails.None;
        bool[] flags =
            [t.Progressive, t.Subsampling == Subsampling.Off, jpeg.Trellis, jpeg.Deringing, jpeg.OptimizeScans];
        return t.Jpeg is null && !flags.Contains(true)
            ? null
            : $"jpgo:{string.Join(':', flags.Select(Format))}:{Format(jpeg.QuantTable)}";
    }

    private static string? FormatPngOptions(Transform t) =>
        t.Colors is { } colors ? $"pngo:{Format(t.Progressive)}:1:{Format(colors)}" : t.Progressive ? "pngo:1" : null;

    // In a URL, 1 means one pixel and 0 means the full size.
    private static string FormatCropSide(Extent side) =>
        side is { IsShare: true, Value: Geometry.FullScale } ? "0" : Format(side);

    private static string? FindName(Gravity gravity) => Array.Find(
        PositionNames, name => GravityNames.Find(name) == gravity with { OffsetX = default, OffsetY = default });

    private static string Format(Gravity gravity) => FindName(gravity) switch
    {
        null when gravity.Kind == GravityKind.Face => "obj:face",
        null => $"fp:{Format(new Extent(gravity.X, IsShare: true))}:{Format(new Extent(gravity.Y, IsShare: true))}",
        var name when gravity is { OffsetX.Value: 0, OffsetY.Value: 0 } => name,
        var name => $"{name}:{Format(gravity.OffsetX)}:{Format(gravity.OffsetY)}",
    };

    private static string Format(Extent extent) =>
        Format(extent.IsShare ? (decimal)extent.Value / Geometry.FullScale : extent.Value);

    private static string Format(Color color) => Convert.ToHexStringLower([color.Red, color.Green, color.Blue]);

    private static string Format(bool flag) => flag ? "1" : "0";

    private static string ToBase64(string text) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(text));

    private static string Format(decimal number) => number.ToString("0.####", CultureInfo.InvariantCulture);
}
