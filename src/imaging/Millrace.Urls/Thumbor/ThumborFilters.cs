using System.Globalization;
using System.Numerics;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Text;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Thumbor;

/// <summary>
/// Applies the filters of a thumbor URL. As in thumbor, a filter with an unknown name or invalid arguments is skipped,
/// but the mount rejects the URL if that filter would change the content.
/// </summary>
internal static class ThumborFilters
{
    private const string Expire = "expire";

    // The filters of thumbor and imagor that add, hide or move content.
    private static readonly HashSet<string> ContentFilters =
    [
        "blur", "convolution", "crop", "detections", "draw_detections", "extract_focal", "image", "label", "orient",
        "padding", "page", "pixelate", "redact", "redact_oval", "rotate", "round_corner", "text", "trim", "watermark",
    ];

    // A filter returns false if it was skipped, or if a part of it has no effect.
    private static readonly Dictionary<string, Func<string[], ThumborDraft, bool>> Filters = new(StringComparer.Ordinal)
    {
        ["autojpg"] = (_, draft) => SetFormat(["jpeg"], draft),
        ["background_color"] = SetBackground,
        ["bitdepth"] = Integer(1, 8, (draft, bits) =>
            draft.Transform = draft.Transform with { Colors = 1 << (int)BitOperations.RoundUpToPowerOf2((uint)bits) }),
        ["blur"] = ThumborEffects.Blur,
        ["brightness"] = Integer(-100, 100, ThumborEffects.AddBrightness),
        ["contrast"] = Integer(-100, 100, ThumborEffects.SetContrast),
        ["cover"] = Change(transform => transform with { FramesMax = 1 }),
        [Expire] = SetExpiration,
        ["fill"] = ThumborGeometry.Fill,
        ["focal"] = ThumborGeometry.AddFocalBox,
        ["format"] = SetFormat,
        ["grayscale"] = Change(transform => transform with { Grayscale = true }),
        ["hue"] = Integer(-3_600, 3_600, ThumborEffects.RotateHue),
        ["invert"] =
            Change(transform => transform with { Tones = (transform.Tones ?? Tones.None) with { Invert = true } }),
        ["label"] = ThumborWatermark.ReadLabel,
        ["lossless"] = Change(transform => transform with { Lossless = true }),
        ["max_age"] = Integer(0, int.MaxValue, (draft, seconds) => draft.MaxAge = TimeSpan.FromSeconds(seconds)),
        ["max_bytes"] = Integer(1, TransformValues.IntegerMax,
            (draft, bytes) => draft.Transform = draft.Transform with { BytesMax = bytes }),
        ["max_frames"] = Integer(1, int.MaxValue, (draft, frames) =>
            draft.Transform = draft.Transform with { FramesMax = Math.Min(frames, TransformValues.FramesMax) }),
        ["modulate"] = ThumborEffects.Modulate,
        ["no_upscale"] = ChangeLayout(layout => layout with { LimitsToSource = true }),
        ["padding"] = ThumborGeometry.Pad,
        ["page"] = Integer(1, 100_000,
            (draft, page) => draft.Transform = draft.Transform with { Page = page - 1, FramesMax = 1 }),
        ["palette"] = Change(transform => transform with { Palette = PaletteUse.Always }),
        ["pixelate"] = ThumborEffects.Pixelate,
        ["proportion"] = ThumborGeometry.SetProportion,
        ["quality"] = Integer(0, 100,
            (draft, quality) => draft.Transform = draft.Transform with { Quality = Math.Max(1, quality) }),
        ["rgb"] = ThumborEffects.AddToChannels,
        ["rotate"] = ThumborGeometry.Rotate,
        ["round_corner"] = ThumborGeometry.RoundCorners,
        ["saturation"] = ThumborEffects.SetSaturation,
        ["sharpen"] = ThumborEffects.Sharpen,
        ["stretch"] = ChangeLayout(
            layout => layout.Mode == ThumborFit.Crop ? layout with { Mode = ThumborFit.Stretch } : layout),
        ["strip_exif"] = Change(transform => transform with { Metadata = MetadataPolicy.Strip }),
        ["strip_icc"] = Change(transform => transform with { Color = ColorPolicy.Srgb }),
        ["strip_metadata"] = Change(transform => transform with { Metadata = MetadataPolicy.Strip }),
        ["upscale"] = ChangeLayout(layout => layout with { Upscales = true }),
        ["watermark"] = ThumborWatermark.Read,
    };

    /// <summary>Applies a filter, or adds it to the ignored options.</summary>
    /// <param name="text">The filter as written, ending with its closing parenthesis.</param>
    /// <returns>An error if the filter cannot be ignored because it restricts access, or null.</returns>
    public static ImageUrlError? Apply(string text, ThumborDraft draft)
    {
        // After a wrong separator, the next filter would be read as an argument.
        var hidesEdit = FindContentOption(text[(text.IndexOf(')') + 1)..]) is not null;
        var isApplied = !hidesEdit && text.Split('(', 2) is [var name, [.. var arguments, _]]
            && Filters.TryGetValue(name, out var filter)
            && filter(arguments.Length == 0 ? [] : arguments.Split(',', StringSplitOptions.TrimEntries), draft);
        if (isApplied) return null;
        draft.Ignored.Add(text);
        return text.Split('(', '%')[0] == Expire
            ? ImageUrlError.Create(Expire, text, "expire(TIME), with the Unix time in milliseconds")
            : null;
    }

    /// <inheritdoc cref="IUrlDialect.FindContentOption"/>
    public static string? FindContentOption(string ignored)
    {
        // After a wrong or encoded separator, one entry can contain further filters.
        var parts = Uri.UnescapeDataString(ignored).Split([':', ')']);
        return parts.Select(part => part.Split('(')[0].Trim(' ', ',', ';')).FirstOrDefault(ContentFilters.Contains);
    }

    private static bool SetExpiration(string[] arguments, ThumborDraft draft)
    {
        if (arguments is not [var text]
            || !long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var milliseconds))
        {
            return false;
        }
        var latest = (draft.ExpiresAt ?? DateTimeOffset.MaxValue).ToUnixTimeMilliseconds();
        draft.ExpiresAt = DateTimeOffset.FromUnixTimeMilliseconds(Math.Min(milliseconds, latest));
        return true;
    }

    private static Func<string[], ThumborDraft, bool> Change(Func<Transform, Transform> change) => (_, draft) =>
    {
        draft.Transform = change(draft.Transform);
        return true;
    };

    private static Func<string[], ThumborDraft, bool> ChangeLayout(Func<ThumborLayout, ThumborLayout> change) =>
        (_, draft) =>
        {
            draft.Layout = change(draft.Layout);
            return true;
        };

    private static Func<string[], ThumborDraft, bool> Integer(int min, int max, Action<ThumborDraft, int> set) =>
        (arguments, draft) =>
        {
            if (arguments is not [var text] || UrlNumbers.ParseInteger(text, min, max) is not { } value) return false;
            set(draft, value);
            return true;
        };

    private static bool SetFormat(string[] arguments, ThumborDraft draft)
    {
        if (arguments is not [var name] || ImageFormats.Parse(name == "heif" ? "heic" : name) is not { } format)
            return false;
        draft.Format = format;
        return true;
    }

    private static bool SetBackground(string[] arguments, ThumborDraft draft)
    {
        if (arguments is not [var text, ..] || CssColor.Parse(PercentEncoding.Decode(text) ?? "") is not { } color)
            return false;
        draft.Transform = draft.Transform with { Background = color };
        return true;
    }
}
