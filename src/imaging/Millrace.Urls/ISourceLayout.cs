using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls;

/// <summary>
/// The part of a URL's geometry that can be calculated only when the source's dimensions are known. The result of
/// <see cref="object.ToString"/> is part of the cache key, so it must contain every value that affects the result.
/// </summary>
public interface ISourceLayout
{
    /// <summary>Whether the layout selects or turns an area that the URL names, instead of only resizing.</summary>
    bool EditsContent => true;

    /// <summary>Returns the transform with the geometry for an oriented source of the given dimensions.</summary>
    Transform Apply(Transform transform, int width, int height);
}

/// <summary>Applies an <see cref="ISourceLayout"/> to a probed source.</summary>
public static class SourceLayouts
{
    /// <summary>Returns the canonical transform for a source.</summary>
    /// <param name="source">A header that <see cref="ShapeProbe"/> has completed.</param>
    public static Transform Resolve(this ISourceLayout layout, Transform transform, ImageHeader source)
    {
        // The kernel must apply exactly the orientation that the layout assumes. An upright JPEG keeps the default,
        // which the JPEG fast path requires.
        var orients = source.Shape is { Orientation: not ImageShape.Upright }
            ? source.IsOriented(transform.AutoOrient)
            : source.Format == ImageFormat.Jpeg;
        var (width, height) = source.GetOrientedSize(transform.AutoOrient);
        return CanonicalTransform.Normalize(layout.Apply(transform with { AutoOrient = orients }, width, height));
    }

    /// <summary>Returns a crop area in pixels, limited to the range that a transform can express.</summary>
    internal static Crop ToCrop(PixelRectangle area) => new(
        new Extent(Math.Min(area.X, Transform.SideMax)), new Extent(Math.Min(area.Y, Transform.SideMax)),
        new Extent(Math.Min(area.Width, Transform.SideMax)), new Extent(Math.Min(area.Height, Transform.SideMax)));

    /// <summary>Sets the rotation and flip for an image that is flipped first and then rotated clockwise.</summary>
    internal static Transform FlipThenRotate(Transform transform, bool horizontal, bool vertical, int degrees)
    {
        // A transform rotates first, and a quarter turn exchanges the axes.
        if (degrees is 90 or 270) (horizontal, vertical) = (vertical, horizontal);
        var flip = (horizontal, vertical) switch
        {
            (true, true) => Flip.Both,
            (true, false) => Flip.Horizontal,
            (false, true) => Flip.Vertical,
            _ => Flip.None,
        };
        return transform with { Rotate = degrees, Flip = flip };
    }
}
