using System.Net;
using Millrace.Imaging.Transforms;

namespace Millrace.WebConsole.Playground;

/// <summary>Builds an <c>img</c> element that offers a transform at half, full and double size.</summary>
internal static class SrcSet
{
    private static readonly double[] Factors = [0.5, 1, 2];

    /// <summary>
    /// Returns each variant with the width of its result. A variant is left out if its result would have the same
    /// width as another one or a different shape, which happens when the source has too few pixels.
    /// </summary>
    public static IEnumerable<(Transform Transform, int Width)> GetVariants(Transform transform, int width, int height)
    {
        var full = Geometry.GetResultSize(transform, width, height);
        var sized = transform is { Width: null, Height: null } ? transform with { Width = full.Width } : transform;
        return Factors
            .Select(factor => factor == 1
                ? transform
                : sized with { Width = Scale(sized.Width, factor), Height = Scale(sized.Height, factor) })
            .Select(variant => (Transform: variant, Size: Geometry.GetResultSize(variant, width, height)))
            .Where(each => Math.Abs(((double)each.Size.Width * full.Height / full.Width) - each.Size.Height) <= 2)
            .Select(each => (each.Transform, each.Size.Width)).DistinctBy(each => each.Width);
    }

    /// <param name="width">The width at which the image is displayed.</param>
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

    private static int? Scale(int? length, double factor) =>
        length is null ? null : (int)Math.Clamp(Math.Round(length.Value * factor), 1, Transform.SideMax);
}
