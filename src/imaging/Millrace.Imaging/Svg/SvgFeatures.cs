using System.Text.RegularExpressions;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Svg.Css;

namespace Millrace.Imaging.Svg;

/// <summary>Finds the features that a browser draws and the bundled librsvg does not.</summary>
internal static partial class SvgFeatures
{
    public const string PlusLighter = "plus-lighter";

    private const string Xhtml = "http://www.w3.org/1999/xhtml";

    private static readonly Dictionary<string, ImageWarnings> Elements = new()
    {
        ["foreignObject"] = ImageWarnings.SvgForeignObject,
        ["textPath"] = ImageWarnings.SvgTextPath,
        ["script"] = ImageWarnings.SvgScript,
    };

    private static readonly HashSet<string> Functions = CssText.CreateSet(
        """
        calc min max clamp lab lch oklab oklch color color-mix light-dark circle ellipse inset polygon
        matrix3d translate3d scale3d rotate3d rotateX rotateY rotateZ translateZ perspective
        linear-gradient radial-gradient conic-gradient
        """);

    // These properties are ignored, which matters unless they have a neutral value.
    private static readonly HashSet<string> Properties = CssText.CreateSet(
        "rotate translate scale transform-box offset offset-path mask-image text-shadow text-transform word-spacing");

    private static readonly HashSet<string> NeutralValues = CssText.CreateSet("none normal 0 0px inherit view-box");

    private static readonly Dictionary<string, ImageWarnings> AtRules = new(StringComparer.OrdinalIgnoreCase)
    {
        ["font-face"] = ImageWarnings.SvgFont,
        ["keyframes"] = ImageWarnings.SvgAnimation,
        ["import"] = ImageWarnings.SvgExternalReference,
        ["media"] = ImageWarnings.SvgCss,
        ["supports"] = ImageWarnings.SvgCss,
        ["layer"] = ImageWarnings.SvgCss,
        ["scope"] = ImageWarnings.SvgCss,
    };

    // Rules for these conditions do not apply in a browser with default settings either.
    private static readonly string[] InactiveMedia = ["dark", "print", "reduce", "forced-colors"];

    private static readonly HashSet<string> DefaultOrigins = ["0", "0 0", "0px 0px", "0% 0%", "top left", "left top"];

    public static ImageWarnings FindUnsupported(SvgElement root) => Combine(root.Flatten().Select(element =>
        GetElementWarning(element)
        | Combine(element.Attributes.Select(each => CheckAttribute(element, each.Key, each.Value)))
        | (element.Name == "style" ? CheckCss(CssParser.Parse(element.Text)) : ImageWarnings.None)));

    /// <summary>Returns the warning for an element that is not drawn, or none if the element is not missed.</summary>
    public static ImageWarnings GetElementWarning(SvgElement element)
    {
        if (!IsDrawnByBrowsers(element)) return ImageWarnings.None;
        return SvgAllowlist.Animations.Contains(element.Name)
            ? ImageWarnings.SvgAnimation
            : Elements.GetValueOrDefault(element.Name);
    }

    /// <summary>Browsers skip an element that needs an extension. Adobe Illustrator stores its data in one.</summary>
    public static bool IsDrawnByBrowsers(SvgElement element) => element.Get("requiredExtensions") is "" or Xhtml;

    public static bool IsInactiveStyleSheet(SvgElement element) =>
        element.Name == "style" && IsInactive(element.Get("media"));

    public static bool RefersToAnotherFile(SvgElement element) =>
        CheckReference(element, element.Reference) != ImageWarnings.None;

    public static bool HasUnsupportedFunction(string value) =>
        CssText.FindFunctions(value).Any(function => Functions.Contains(function.Name));

    public static bool IsEventHandler(string attribute) => attribute.StartsWith("on", StringComparison.Ordinal);

    public static bool IsTopLeft(string transformOrigin) => DefaultOrigins.Contains(transformOrigin);

    private static ImageWarnings CheckAttribute(SvgElement element, string name, string value)
    {
        if (name == "pathLength") return ImageWarnings.SvgPathLength;
        if (name == "style") return CheckCss(CssParser.Parse(value));
        if (IsEventHandler(name)) return ImageWarnings.SvgScript;
        if (SvgElement.ReferenceAttributes.Contains(name)) return CheckReference(element, value.Trim());
        if (element.Name is "text" or "tspan" && PositionsCharacters(name, value)) return ImageWarnings.SvgTextPosition;
        return SvgAllowlist.ValueAttributes.Contains(name) ? CheckDeclaration(new(name, value)) : ImageWarnings.None;
    }

    // A link does not affect the drawing.
    private static ImageWarnings CheckReference(SvgElement element, string url)
    {
        if (element.Name == "a" || url is "" or ['#', ..]) return ImageWarnings.None;
        var isEmbeddedImage = element.IsImage && DataUrl.Matches(url);
        return isEmbeddedImage ? ImageWarnings.None : ImageWarnings.SvgExternalReference;
    }

    private static bool PositionsCharacters(string name, string value) => name switch
    {
        "x" or "y" or "dx" or "dy" => value.AsSpan().Trim().ContainsAny(' ', ','),
        "rotate" => value != "0",
        _ => name == "textLength",
    };

    private static ImageWarnings CheckCss(List<CssItem> items) =>
        Combine(CssDeclaration.From(items).Select(CheckProperty)) | Combine(items.Select(CheckRule));

    private static ImageWarnings CheckRule(CssItem item)
    {
        if (item.IsStyleRule) return CheckStyleRule(item);
        if (item.Text[0] != '@') return ImageWarnings.None;
        var name = CssText.FindAtRules(item.Text).First();
        return name == "media" && IsInactive(item.Text) ? ImageWarnings.None : AtRules.GetValueOrDefault(name);
    }

    private static ImageWarnings CheckStyleRule(CssItem rule)
    {
        var isUnsupported = rule.Block!.Exists(item => item.IsStyleRule) || UnsupportedSelector().IsMatch(rule.Text);
        return CheckCss(rule.Block) | (isUnsupported ? ImageWarnings.SvgCss : ImageWarnings.None);
    }

    private static bool IsInactive(string media) => !media.Contains(',', StringComparison.Ordinal)
        && InactiveMedia.Any(word => media.Contains(word, StringComparison.OrdinalIgnoreCase));

    // Some of these names are also attributes, which have another meaning and are supported.
    private static ImageWarnings CheckProperty(CssDeclaration declaration)
    {
        var (name, value, _) = declaration;
        var isUnsupported = name switch
        {
            "mix-blend-mode" => value == PlusLighter,
            "display" => value == "contents",
            "transform" => value.Contains('%', StringComparison.Ordinal),
            "clip-path" => value.StartsWith("path(", StringComparison.Ordinal),
            _ => Properties.Contains(name) && !NeutralValues.Contains(value),
        };
        return CheckDeclaration(declaration) | (isUnsupported ? ImageWarnings.SvgCss : ImageWarnings.None);
    }

    private static ImageWarnings CheckDeclaration(CssDeclaration declaration)
    {
        var (name, value, _) = declaration;
        // A variable is checked where its value has been substituted.
        if (declaration.IsVariable) return ImageWarnings.None;
        if (CssText.HasExternalReference(value)) return ImageWarnings.SvgExternalReference;
        var isUnsupported = (name == "transform-origin" && !IsTopLeft(value))
            || HasUnsupportedFunction(value) || ViewportLength().IsMatch(value);
        return isUnsupported ? ImageWarnings.SvgCss : ImageWarnings.None;
    }

    private static ImageWarnings Combine(IEnumerable<ImageWarnings> warnings) =>
        warnings.Aggregate(ImageWarnings.None, (all, each) => all | each);

    [GeneratedRegex(@":(?:is|where|has)\(")]
    private static partial Regex UnsupportedSelector();

    [GeneratedRegex("^[0-9.]+v(?:w|h|min|max)$")]
    private static partial Regex ViewportLength();
}
