using System.Globalization;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Thumbor;

/// <summary>
/// Applies the filters of a thumbor URL. As in thumbor, a filter with an unknown name or invalid arguments is skipped.
/// </summary>
internal static class ThumborFilters
{
    private const string Expire = "expire";
    private const int BlurRadiusMax = 150;
    private const int CoordinateMax = 1_000_000;

    // A filter returns false if it was skipped, or if a part of it has no effect.
    private static readonly Dictionary<string, Func<string[], ThumborDraft, bool>> Filters = new(StringComparer.Ordinal)
    {
        ["background_color"] = SetBackground,
        ["blur"] = Blur,
        ["brightness"] = Integer(-100, 100, (draft, percent) => draft.Tones = draft.Tones with
        {
            Brightness = Math.Clamp(draft.Tones.Brightness + (255 * percent / 100), -255, 255),
        }),
        ["contrast"] = Integer(-100, 100, SetContrast),
        ["cover"] = Change(transform => transform with { FramesMax = 1 }),
        [Expire] = SetExpiration,
        ["fill"] = Fill,
        ["focal"] = AddFocalBox,
        ["format"] = SetFormat,
        ["grayscale"] = Change(transform => transform with { Grayscale = true }),
        ["max_age"] = Integer(0, int.MaxValue, (draft, seconds) => draft.MaxAge = TimeSpan.FromSeconds(seconds)),
        ["max_bytes"] = Integer(1, TransformValues.IntegerMax,
            (draft, bytes) => draft.Transform = draft.Transform with { BytesMax = bytes }),
        ["no_upscale"] = ChangeLayout(layout => layout with { LimitsToSource = true }),
        ["proportion"] = SetProportion,
        ["quality"] = Integer(0, 100,
            (draft, quality) => draft.Transform = draft.Transform with { Quality = Math.Max(1, quality) }),
        ["rotate"] = Rotate,
        ["saturation"] = SetSaturation,
        ["sharpen"] = Sharpen,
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
        var isApplied = text.Split('(', 2) is [var name, [.. var arguments, _]]
            && Filters.TryGetValue(name, out var filter)
            && filter(arguments.Length == 0 ? [] : arguments.Split(',', StringSplitOptions.TrimEntries), draft);
        if (isApplied) return null;
        draft.Ignored.Add(text);
        return text.Split('(', '%')[0] == Expire
            ? ImageUrlError.Create(Expire, text, "expire(TIME), with the Unix time in milliseconds")
            : null;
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
        if (arguments is not [var text, ..] || CssColor.Parse(SourceDecoder.Unescape(text) ?? "") is not { } color)
            return false;
        draft.Transform = draft.Transform with { Background = color };
        return true;
    }

    // The canvas is extended even if the color is not supported (auto and blur), so that the size is right.
    private static bool Fill(string[] arguments, ThumborDraft draft)
    {
        if (arguments.Length == 0) return false;
        draft.Layout = draft.Layout with { Fills = true };
        return arguments[0] == "none" || SetBackground(arguments, draft);
    }

    private static bool AddFocalBox(string[] arguments, ThumborDraft draft)
    {
        if (arguments is not [var text]) return false;
        int?[] edges = [.. text.Split(['x', ':'], 5).Select(edge => UrlNumbers.ParseInteger(edge, 0, CoordinateMax))];
        if (edges is not [{ } left, { } top, { } right, { } bottom] || left >= right || top >= bottom) return false;
        var boxes = draft.Layout.Focals.Boxes;
        draft.Layout = draft.Layout with { Focals = new([.. boxes, new(left, top, right, bottom)]) };
        return true;
    }

    private static bool SetProportion(string[] arguments, ThumborDraft draft)
    {
        if (arguments is not [var text] || UrlNumbers.ParseDecimal(text, 0, 1) is not (> 0 and { } value)) return false;
        draft.Layout = draft.Layout with { Proportion = draft.Layout.Proportion * value };
        return true;
    }

    // thumbor rotates counterclockwise.
    private static bool Rotate(string[] arguments, ThumborDraft draft)
    {
        if (arguments is not [var text] || UrlNumbers.ParseInteger(text, -CoordinateMax, CoordinateMax) is not { } angle
            || angle % 90 != 0)
        {
            return false;
        }
        draft.Layout = draft.Layout with { Rotate = (draft.Layout.Rotate - (angle % 360) + 360) % 360 };
        return true;
    }

    // The kernel adds the brightness last, so an earlier brightness filter is scaled too.
    private static void SetContrast(ThumborDraft draft, int percent)
    {
        var factor = (percent + 100) * (percent + 100) / 10_000m;
        draft.Tones = draft.Tones with
        {
            Contrast = Math.Min(decimal.Round(draft.Tones.Contrast * factor, 4), 10),
            Brightness = (int)Math.Clamp(draft.Tones.Brightness * factor, -255, 255),
        };
    }

    private static bool SetSaturation(string[] arguments, ThumborDraft draft)
    {
        if (arguments is not [var text] || UrlNumbers.ParseDecimal(text, 0, 10) is not { } factor) return false;
        draft.Tones = draft.Tones with { Saturation = decimal.Round(factor, 4) };
        return true;
    }

    private static bool Blur(string[] arguments, ThumborDraft draft)
    {
        if (arguments.Length is not (1 or 2)
            || UrlNumbers.ParseDecimal(arguments[0], 0, CoordinateMax) is not { } radius
            || UrlNumbers.ParseDecimal(arguments[^1], 0, CoordinateMax) is not { } sigma)
        {
            return false;
        }
        var deviation = GetDeviation((int)Math.Min(Math.Ceiling(radius), BlurRadiusMax), sigma > 0 ? sigma : radius);
        draft.Transform = draft.Transform with { Blur = UrlNumbers.ToSigma(deviation, 100) };
        return true;
    }

    // thumbor cuts the Gaussian off at the radius, which weakens the blur. Returns the deviation of what remains.
    private static decimal GetDeviation(int radius, decimal sigma)
    {
        var (weights, squares) = (1.0, 0.0);
        for (var x = 1; x <= radius; x++)
        {
            var weight = 2 * Math.Exp(-0.5 * Math.Pow(x / (double)sigma, 2));
            (weights, squares) = (weights + weight, squares + (weight * x * x));
        }
        return (decimal)Math.Sqrt(squares / weights);
    }

    // thumbor's arguments are the amount, the radius and a flag. imagor has only a sigma.
    private static bool Sharpen(string[] arguments, ThumborDraft draft)
    {
        if (arguments.Length == 0 || UrlNumbers.ParseDecimal(arguments[0], 0, 100) is not { } amount
            || UrlNumbers.ParseDecimal(arguments[Math.Min(1, arguments.Length - 1)], 0, 100) is not { } radius)
        {
            return false;
        }
        draft.Transform = draft.Transform with { Sharpen = amount == 0 ? 0 : UrlNumbers.ToSigma(radius, 10) };
        return true;
    }
}
