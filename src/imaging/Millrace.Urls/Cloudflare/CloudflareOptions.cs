using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Cloudflare;

/// <summary>
/// Parses the options of a Cloudflare URL. An invalid value is an error, but an unknown or empty option is ignored.
/// </summary>
internal static class CloudflareOptions
{
    private const int OptionsMax = 100;
    private const int DesktopWidth = 1_200;
    private const int DprMax = 2;
    private const int DefaultTrimThreshold = 10;
    private const string LengthAllowed = "a non-negative number of pixels";

    private static readonly Dictionary<string, (Fit Fit, bool Enlarge)> Fits = new(StringComparer.Ordinal)
    {
        ["scale-down"] = (Fit.Inside, false),
        ["scale-up"] = (Fit.Inside, true),
        ["contain"] = (Fit.Inside, true),
        ["cover"] = (Fit.Cover, true),
        ["crop"] = (Fit.Cover, false),
        ["aspect-crop"] = (Fit.CoverDown, false),
        ["pad"] = (Fit.Contain, false),
        ["squeeze"] = (Fit.Fill, true),
    };

    private static readonly Dictionary<string, Option> Options = new(StringComparer.Ordinal)
    {
        ["width"] = new("auto or " + LengthAllowed, ReadWidth),
        ["height"] = Length((d, v) => d.Transform = d.Transform with { Height = v > 0 ? v : null }),
        ["dpr"] = Number(0.01m, 10, SetDpr),
        ["fit"] = new(string.Join(", ", Fits.Keys), ReadFit),
        ["gravity"] = new("auto, face, center, left, right, top, bottom or XxY with values from 0 to 1", ReadGravity),
        ["zoom"] = new("a number from 0 to 1", ReadZoom),
        ["quality"] = new("high, medium-high, medium-low, low or an integer from 1 to 100", ReadQuality),
        ["format"] = Choice(
            ["auto", "avif", "webp", "jpeg", "jpg", "baseline-jpeg", "png", "png-force", "gif", "svg", "json"],
            (d, v) => d.FormatName = v),
        ["onerror"] = new("redirect", ReadOnError),
        ["anim"] = Choice(
            ["true", "false"], (d, v) => d.Transform = d.Transform with { FramesMax = v == "true" ? null : 1 }),
        ["metadata"] = Choice(["copyright", "keep", "none"], SetMetadata),
        ["flip"] = Choice(["h", "v", "hv", "vh"], (d, v) => d.Flip = v),
        ["rotate"] = Choice(["0", "90", "180", "270", "360"],
            (d, v) => d.Transform = d.Transform with { Rotate = UrlNumbers.ParseInteger(v, 0, 270) ?? 0 }),
        ["background"] = CssValue((d, v) => d.Transform = d.Transform with { Background = v }),
        ["blur"] = Number(0, 250, (d, v) => d.Transform = d.Transform with { Blur = UrlNumbers.ToSigma(v / 2, 125) }),
        ["sharpen"] = Number(0, 10, (d, v) => d.Transform = d.Transform with { Sharpen = UrlNumbers.ToSigma(v, 10) }),
        ["brightness"] = Number(0, 10, (d, v) => d.Brightness = v == 0 ? 1 : v),
        ["contrast"] = Number(0, 10, (d, v) => d.Contrast = v == 0 ? 1 : v),
        ["saturation"] = Number(0, 10, (d, v) => d.Saturation = v),
        ["trim"] = new("border, or four numbers of pixels as TOP;RIGHT;BOTTOM;LEFT", ReadTrim),
        ["trim.top"] = Trim((layout, v) => layout with { Trim = layout.Trim with { Top = v } }),
        ["trim.right"] = Trim((layout, v) => layout with { Trim = layout.Trim with { Right = v } }),
        ["trim.bottom"] = Trim((layout, v) => layout with { Trim = layout.Trim with { Bottom = v } }),
        ["trim.left"] = Trim((layout, v) => layout with { Trim = layout.Trim with { Left = v } }),
        ["trim.width"] = Trim((layout, v) => layout with { TrimWidth = v }),
        ["trim.height"] = Trim((layout, v) => layout with { TrimHeight = v }),
        ["trim.border.color"] = CssValue((d, v) => d.Transform = TrimBorder(d.Transform) with
        {
            TrimColor = v.Alpha == 0 ? default : v with { Alpha = byte.MaxValue },
        }),
        ["trim.border.keep"] = Length((d, v) => d.Transform = TrimBorder(d.Transform) with { TrimMargin = v }),
        ["trim.border.tolerance"] =
            Integer(0, 255, (d, v) => d.Transform = d.Transform with { Trim = Math.Max(1, v) }),
    };

    /// <summary>Reads the decoded option list into the draft, and returns the first error or null.</summary>
    public static ImageUrlError? Read(string text, CloudflareDraft draft, OptionAllowList? allowed)
    {
        var items = CloudflareOptionList.Split(text).Take(OptionsMax + 1).ToList();
        if (items.Count is 0 or > OptionsMax || items.Exists(item => item.Value is null))
            return ImageUrlError.Create("options", text, $"1 to {OptionsMax} NAME=VALUE pairs, separated by commas");
        foreach (var (name, value) in items)
        {
            if (string.IsNullOrEmpty(value)) draft.Ignored.Add($"{name}=");
            else if (!Options.TryGetValue(ExpandAlias(name), out var option)) draft.Ignored.Add($"{name}={value}");
            else if (allowed?.Check(ExpandAlias(name), value, name) is { } unlisted) return unlisted;
            else if (IsPlaceholder(ExpandAlias(name), value)) draft.Ignored.Add($"{name}={value}");
            else if (!option.Read(value, draft)) return ImageUrlError.Create(name, value, option.Allowed);
        }
        return null;
    }

    // Sites write these values for options that they do not set.
    private static bool IsPlaceholder(string name, string value) =>
        (name, value) is ("width" or "height", "-") or ("height" or "quality", "auto");

    private static string ExpandAlias(string name) => name switch
    {
        "w" => "width",
        "h" => "height",
        "g" => "gravity",
        "q" => "quality",
        "f" => "format",
        "face-zoom" => "zoom",
        _ => name,
    };

    private static Option Create<T>(string allowed, Func<string, T?> parse, Action<CloudflareDraft, T> set)
        where T : struct => new(allowed, (text, draft) =>
        {
            if (parse(text) is not { } value) return false;
            set(draft, value);
            return true;
        });

    private static Option Integer(int min, int max, Action<CloudflareDraft, int> set) =>
        Create($"an integer from {min} to {max}", text => UrlNumbers.ParseInteger(text, min, max), set);

    private static Option Number(decimal min, decimal max, Action<CloudflareDraft, decimal> set) => Create(
        FormattableString.Invariant($"a number from {min} to {max}"), text => UrlNumbers.ParseDecimal(text, min, max),
        set);

    private static Option CssValue(Action<CloudflareDraft, Color> set) =>
        Create("a color name, a hex color such as %23ff0000, rgb() or hsl()", CssColor.Parse, set);

    private static Option Trim(Func<CloudflareLayout, int, CloudflareLayout> set) =>
        Length((draft, value) => draft.Layout = set(draft.Layout, value));

    private static Option Length(Action<CloudflareDraft, int> set) =>
        Create(LengthAllowed, UrlNumbers.ParseLength, set);

    private static Option Choice(string[] names, Action<CloudflareDraft, string> set) =>
        new(string.Join(", ", names), (text, draft) =>
        {
            if (!names.Contains(text)) return false;
            set(draft, text);
            return true;
        });

    // Without client hints, width=auto selects the width for desktop browsers.
    private static bool ReadWidth(string text, CloudflareDraft draft)
    {
        var isAuto = (CloudflareOptionList.FindSetting(text, "mode", "m") ?? text) == "auto";
        var pixels = isAuto ? CloudflareOptionList.FindSetting(text, "desktop", "dt") : text;
        if ((pixels is null ? DesktopWidth : UrlNumbers.ParseLength(pixels)) is not { } width) return false;
        if (isAuto) draft.Ignored.Add("width=auto");
        draft.Transform = draft.Transform with { Width = width > 0 ? width : null };
        return true;
    }

    private static bool ReadOnError(string text, CloudflareDraft draft)
    {
        draft.RedirectsOnError = text == "redirect";
        if (!draft.RedirectsOnError) draft.Ignored.Add("onerror=" + text);
        return true;
    }

    private static void SetDpr(CloudflareDraft draft, decimal dpr)
    {
        if (dpr > DprMax) draft.Ignored.Add($"dpr above {DprMax}");
        draft.Layout = draft.Layout with { Dpr = Math.Min(dpr, DprMax) };
    }

    private static bool ReadFit(string text, CloudflareDraft draft)
    {
        var name = CloudflareOptionList.FindSetting(text, "mode", "m") ?? text;
        if (!Fits.TryGetValue(name, out var mode)) return false;
        if (CloudflareOptionList.FindSetting(text, "upscale") == "generate") draft.Ignored.Add("upscale=generate");
        draft.Transform = draft.Transform with { Fit = mode.Fit, Enlarge = mode.Enlarge };
        draft.Layout = draft.Layout with { OnlyEnlarges = name == "scale-up" };
        return true;
    }

    private static bool ReadGravity(string text, CloudflareDraft draft)
    {
        var gravity = text switch
        {
            "auto" or "entropy" => Gravity.Smart,
            "face" => Gravity.Face,
            "center" => Gravity.Center,
            "left" => Compass.Find("west"),
            "right" => Compass.Find("east"),
            "top" => Compass.Find("north"),
            "bottom" => Compass.Find("south"),
            _ => ParseFocus(text),
        };
        if (gravity is null) return false;
        draft.Transform = draft.Transform with { Gravity = gravity.Value };
        draft.NamesGravity = true;
        return true;
    }

    private static bool ReadZoom(string text, CloudflareDraft draft)
    {
        if (UrlNumbers.ParseDecimal(text, 0, 1) is not { } zoom) return false;
        draft.Transform = draft.Transform with { FaceZoom = decimal.Round(zoom, 2) };
        return true;
    }

    private static Gravity? ParseFocus(string text)
    {
        var (x, y) = text.Split('x', 3) is [var first, var second] && !text.StartsWith('(')
            ? (first, second)
            : (CloudflareOptionList.FindSetting(text, "x") ?? "", CloudflareOptionList.FindSetting(text, "y") ?? "");
        return (UrlNumbers.ParseDecimal(x, 0, 1), UrlNumbers.ParseDecimal(y, 0, 1)) is ({ } across, { } down)
            ? new(GravityKind.Point, (int)(across * Geometry.FullScale), (int)(down * Geometry.FullScale), Focus: true)
            : null;
    }

    // Cloudflare does not publish the numbers for its named levels.
    private static bool ReadQuality(string text, CloudflareDraft draft)
    {
        var quality = text switch
        {
            "high" => 90,
            "medium-high" => 80,
            "medium-low" => 65,
            "low" => 50,
            _ => UrlNumbers.ParseInteger(text, 1, 100),
        };
        draft.Transform = draft.Transform with { Quality = quality };
        return quality is not null;
    }

    private static void SetMetadata(CloudflareDraft draft, string name) => draft.Transform = draft.Transform with
    {
        Metadata = name switch
        {
            "keep" => MetadataPolicy.Keep,
            "none" => MetadataPolicy.Strip,
            _ => MetadataPolicy.Copyright,
        },
    };

    private static bool ReadTrim(string text, CloudflareDraft draft)
    {
        if (text == "border")
        {
            draft.Transform = TrimBorder(draft.Transform);
            return true;
        }
        int?[] sides = [.. text.Split(';', 5).Select(UrlNumbers.ParseLength)];
        if (sides is not [{ } top, { } right, { } bottom, { } left]) return false;
        draft.Layout = draft.Layout with { Trim = new(top, right, bottom, left) };
        return true;
    }

    private static Transform TrimBorder(Transform transform) =>
        transform with { Trim = transform.Trim ?? DefaultTrimThreshold };

    /// <param name="Read">Stores the value in the draft, or returns false if the value is invalid.</param>
    private sealed record Option(string Allowed, Func<string, CloudflareDraft, bool> Read);
}
