using System.Collections.Frozen;
using Millrace.Imaging.Svg.Css;

namespace Millrace.Imaging.Svg;

/// <summary>The elements and attributes that <see cref="SvgSanitizer"/> keeps. Names are case-sensitive.</summary>
internal static class SvgAllowlist
{
    public static FrozenSet<string> Elements { get; } = Create(
        """
        svg g defs symbol use switch a view title desc style image
        path rect circle ellipse line polyline polygon text tspan textPath
        linearGradient radialGradient stop pattern clipPath mask marker
        filter feBlend feColorMatrix feComponentTransfer feComposite feConvolveMatrix feDiffuseLighting
        feDisplacementMap feDistantLight feDropShadow feFlood feFuncA feFuncB feFuncG feFuncR feGaussianBlur feImage
        feMerge feMergeNode feMorphology feOffset fePointLight feSpecularLighting feSpotLight feTile feTurbulence
        animate animateMotion animateTransform set mpath
        """);

    /// <summary>The elements that change an attribute of another element.</summary>
    public static FrozenSet<string> Animations { get; } = Create("animate animateMotion animateTransform set");

    /// <summary>The attributes whose values are never interpreted as CSS or as a URL.</summary>
    public static FrozenSet<string> TextAttributes { get; } = Create(
        """
        id class lang xml:lang xml:space role version baseProfile systemLanguage requiredExtensions requiredFeatures
        in in2 result begin end attributeName attributeType xlink:title
        """);

    /// <summary>The attributes whose values must pass the CSS check. Only these can be animated.</summary>
    public static FrozenSet<string> ValueAttributes { get; } = Create(
        """
        x y x1 y1 x2 y2 cx cy r rx ry fx fy fr dx dy z width height d points pathLength viewBox preserveAspectRatio
        transform transform-origin transform-box type media
        alignment-baseline baseline-shift clip clip-path clip-rule color color-interpolation color-interpolation-filters
        color-rendering cursor direction display dominant-baseline enable-background fill fill-opacity fill-rule filter
        flood-color flood-opacity font-family font-size font-size-adjust font-stretch font-style font-variant
        font-weight image-rendering isolation letter-spacing lighting-color marker-end marker-mid marker-start mask
        mask-type mix-blend-mode opacity overflow paint-order pointer-events shape-rendering stop-color stop-opacity
        stroke stroke-dasharray stroke-dashoffset stroke-linecap stroke-linejoin stroke-miterlimit stroke-opacity
        stroke-width text-anchor text-decoration text-rendering unicode-bidi vector-effect visibility white-space
        word-spacing writing-mode
        rotate textLength lengthAdjust startOffset method spacing side path
        offset gradientUnits gradientTransform spreadMethod patternUnits patternContentUnits patternTransform
        clipPathUnits maskUnits maskContentUnits markerUnits markerWidth markerHeight refX refY orient
        filterUnits primitiveUnits mode values tableValues slope intercept amplitude exponent operator k1 k2 k3 k4 order
        kernelMatrix divisor bias targetX targetY edgeMode kernelUnitLength preserveAlpha surfaceScale diffuseConstant
        specularConstant specularExponent scale xChannelSelector yChannelSelector azimuth elevation stdDeviation radius
        pointsAtX pointsAtY pointsAtZ limitingConeAngle baseFrequency numOctaves seed stitchTiles
        from to by dur min max restart repeatCount repeatDur calcMode keyTimes keySplines keyPoints additive accumulate
        """);

    /// <summary>Returns whether an attribute holds plain text, which needs no check.</summary>
    public static bool IsText(string attribute) =>
        TextAttributes.Contains(attribute) || attribute.StartsWith("aria-", StringComparison.Ordinal)
        || attribute.StartsWith("data-", StringComparison.Ordinal);

    private static FrozenSet<string> Create(string names) =>
        names.Split(CssText.Whitespace, StringSplitOptions.RemoveEmptyEntries).ToFrozenSet(StringComparer.Ordinal);
}
