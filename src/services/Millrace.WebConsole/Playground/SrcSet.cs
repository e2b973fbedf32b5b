using System.Net;
using Millrace.Imaging.Transforms;

namespace Millrace.WebConsole.Playground;

/// <summary>Builds an <c>img</c> element that offers a transform at half, full and double size.</summary>
internal static class SrcSet
{
    private static readonly double[] Factors = [0.5, 1, 2];

    /// <summary>
    /// Returns each variant with the width of its result. A variant is left out if its result would have the same
    /// width as another one or a different shape, which happens when the source has too few pixels. It is also left
    /// out if one of its lengths or its text would exceed a limit.
    /// </summary>
    public static IEnumerable<(Transform Transform, int Width)> GetVariants(Transform transform, int width, int height)
    {
        var full = Geometry.GetResultSize(transform, width, height);
        return Factors
            .Select(factor => factor == 1 ? transform : Resize(transform, factor, width, height)).OfType<Transform>()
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

    // The source can limit the size, so the other lengths follow the actual width.
    private static Transform? Resize(Transform transform, double factor, int width, int height)
    {
        int GetWidth(Transform each) => Geometry.GetResultSize(each with { Padding = default }, width, height).Width;
        var hasSize = transform is not { Width: null, Height: null };
        var sized = hasSize ? transform : transform with { Width = GetWidth(transform) };
        var resized = new PixelScale(factor).ApplyToSize(sized);
        var actual = (double)GetWidth(resized) / GetWidth(transform);
        if (actual == 1) return null;
        return TransformParser.Parse(new PixelScale(actual).ApplyToEffects(resized).ToString()).Value?.Transform;
    }
}
