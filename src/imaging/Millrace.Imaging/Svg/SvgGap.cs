namespace Millrace.Imaging.Svg;

/// <summary>An element that a browser draws and librsvg does not.</summary>
/// <param name="Reason">A message that names the feature and says what to do.</param>
public sealed record SvgGap(SvgElement Element, string Reason)
{
    public const string Html =
        "The SVG has HTML in a foreignObject element, without a fallback. Export the labels as SVG text.";

    public const string TextPath =
        "The SVG has text on a path (textPath), which cannot be drawn. Convert the text to outlines.";

    public const string ExternalFile =
        "The SVG shows another file, which is never loaded. Embed that file in the SVG.";

    public const string EmbeddedImage =
        "The SVG has an embedded image that is damaged or unsupported. Embed a valid PNG or JPEG image.";

    public const string PathData =
        "The SVG sets the CSS property d with an unsupported selector. Use the attribute d.";

    public const string Blank =
        "The SVG is blank without its animation or its unsupported CSS. Use attributes with plain values.";

    public const string Color =
        "The SVG has a color function without a fallback, such as oklch() or color-mix(). Use rgb() or a hex color.";
}
