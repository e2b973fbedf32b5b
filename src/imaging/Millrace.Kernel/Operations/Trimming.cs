using Millrace.Imaging.Transforms;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Operations;

/// <summary>
/// Finds the border to trim: the outer rows and columns in which every pixel of every frame matches the top-left pixel
/// of the first frame. All transparent pixels are considered equal. A median filter is applied only on request, because
/// it erases one-pixel lines.
/// </summary>
internal static class Trimming
{
    /// <returns>The region to keep, or null if trimming does not apply or would remove the whole image.</returns>
    public static PixelRectangle? Find(WorkingImage picture, Transform transform)
    {
        if (picture.Frames > 1 && !transform.TrimAnimations) return null;
        if (transform is { Color: ColorPolicy.Keep, TrimColor: { } requested })
            transform = transform with { TrimColor = KeptProfile.Convert(picture, requested) };
        if (transform.TrimColor is { } color) picture.Apply(image => Colors.PromoteForColor(image, color));
        using var seen = PremultiplyIfAlpha(picture.Image);
        // An image without alpha has no transparent border.
        if (transform.TrimColor is { Alpha: 0 } && !seen.HasAlpha()) return null;
        var corner = transform.TrimColor is { } named ? Colors.ToBandValues(named, seen.Bands) : seen.Getpoint(0, 0);
        var found = Find(picture, seen, transform, corner);
        if (found is not { } region) return null;
        region = new VectorWindow(picture.Width, picture.Height, region).Inflate(transform.TrimMargin).Region;
        return Equalize(region, transform.TrimEqual, picture.Width, picture.Height);
    }

    private static PixelRectangle? Find(WorkingImage picture, Image seen, Transform transform, double[] corner)
    {
        var threshold = transform.Trim!.Value;
        PixelRectangle? found = null;
        for (var frame = 0; frame < picture.Frames; frame++)
        {
            using var part = seen.ExtractArea(0, frame * picture.Height, picture.Width, picture.Height);
            var content = transform.TrimDenoise
                ? MedianBounds.Find(part, threshold, corner)
                : Find(part, threshold, corner);
            found = Union(found, content);
        }
        return found;
    }

    // Trims opposite sides equally, using the smaller of the two borders.
    private static PixelRectangle Equalize(PixelRectangle region, Axes axes, int width, int height)
    {
        var left = Math.Min(region.X, width - region.X - region.Width);
        var top = Math.Min(region.Y, height - region.Y - region.Height);
        if (axes.HasFlag(Axes.Horizontal)) region = region with { X = left, Width = width - (2 * left) };
        return axes.HasFlag(Axes.Vertical) ? region with { Y = top, Height = height - (2 * top) } : region;
    }

    private static Image PremultiplyIfAlpha(Image image) => image.HasAlpha() ? image.Premultiply() : image.Copy();

    private static PixelRectangle? Find(Image image, int threshold, double[] corner)
    {
        if (!image.HasAlpha()) return FindContentBounds(image, threshold, corner);
        var last = image.Bands - 1;
        using var colors = image.ExtractBand(0, n: last);
        using var alpha = image.ExtractBand(last);
        return Union(
            FindContentBounds(colors, threshold, corner[..last]), FindContentBounds(alpha, threshold, corner[last..]));
    }

    private static PixelRectangle? FindContentBounds(Image image, int threshold, double[] corner)
    {
        var box = image.FindTrim(threshold, corner, lineArt: true);
        var region = new PixelRectangle((int)box[0], (int)box[1], (int)box[2], (int)box[3]);
        return region is { Width: > 0, Height: > 0 } ? region : null;
    }

    private static PixelRectangle? Union(PixelRectangle? one, PixelRectangle? other)
    {
        if (one is not { } a || other is not { } b) return one ?? other;
        var (left, top) = (Math.Min(a.X, b.X), Math.Min(a.Y, b.Y));
        var (right, bottom) = (Math.Max(a.X + a.Width, b.X + b.Width), Math.Max(a.Y + a.Height, b.Y + b.Height));
        return new PixelRectangle(left, top, right - left, bottom - top);
    }
}
