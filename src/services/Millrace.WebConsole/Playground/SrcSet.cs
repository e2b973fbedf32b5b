using System.Net;
using Millrace.Imaging.Transforms;

namespace Millrace.WebConsole.Playground;

/// <summary>Builds an <c>img</c> element that offers a transform at half, full and double size.</summary>
internal static class SrcSet
{
    private static readonly double[] Factors = [0.5, 1, 2];

    /// <summary>Returns the width at which the element is displayed.</summary>
    public static int GetWidth(Transform transform, int sourceWidth, int sourceHeight) => transform.Width
        ?? (transform.Height is { } height ? Scale(sourceWidth, (double)height / sourceHeight) : sourceWidth);

    /// <summary>Returns the variants, without a larger one that the source has too few pixels for.</summary>
    public static IEnumerable<Transform> GetVariants(Transform transform, int width, int sourceWidth) => Factors
        .Where(factor => factor <= 1 || width * factor <= sourceWidth)
        .Select(factor => transform with
        {
            Width = Scale(width, factor),
            Height = transform.Height is { } height ? Scale(height, factor) : null,
        })
        .DistinctBy(variant => variant.Width);

    public static string Write(string url, int width, IEnumerable<(string Url, int Width)> variants)
    {
        var candidates = variants.Select(each => FormattableString.Invariant($"{each.Url} {each.Width}w"));
        return FormattableString.Invariant($"""
            <img
              src="{WebUtility.HtmlEncode(url)}"
              srcset="{WebUtility.HtmlEncode(string.Join(",\n    ", candidates))}"
              sizes="(max-width: {width}px) 100vw, {width}px"
              alt="">
            """);
    }

    private static int Scale(int length, double factor) =>
        (int)Math.Clamp(Math.Round(length * factor), 1, Transform.SideMax);
}
