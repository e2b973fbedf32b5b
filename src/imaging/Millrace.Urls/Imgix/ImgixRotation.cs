using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Imgix;

/// <summary>Implements <c>rot</c>, which turns the image counterclockwise but not its frame.</summary>
internal static class ImgixRotation
{
    // The pixels that are added to each side of the frame, so that it excludes the image's antialiased edge.
    private const int Margin = 2;

    /// <summary>Turns the image together with its frame.</summary>
    public static Transform Turn(Transform transform, decimal angle)
    {
        // A transform flips after it rotates, and a mirror reverses the direction.
        var isMirrored = transform.Flip is Flip.Horizontal or Flip.Vertical;
        return transform.WithAngle(transform.Rotate + (isMirrored ? angle : -angle));
    }

    /// <summary>Turns the image, and zooms it until it covers the frame that the transform would have had.</summary>
    /// <param name="area">The part of the source that the transform resizes.</param>
    public static Transform TurnInFrame(Transform resized, PixelRectangle area, decimal angle)
    {
        var frame = DecodeSize.PlanUpright(CanonicalTransform.Normalize(resized), area.Width, area.Height).Plan;
        var turned = Turn(resized, angle) with
        {
            Width = ImgixLayout.ToPixels(frame.CanvasWidth),
            Height = ImgixLayout.ToPixels(frame.CanvasHeight),
            Fit = Fit.Cover,
            Enlarge = true,
            Gravity = Gravity.Center,
        };
        if (turned.Tilt == 0) return turned;

        // Seen from the image, the frame is tilted and must fit inside. A minimum width zooms before the crop.
        var (width, height) = turned.Turn(area.Width, area.Height);
        var needed = turned.GetTiltedSize(frame.CanvasWidth + (2.0 * Margin), frame.CanvasHeight + (2.0 * Margin));
        var scale = Math.Max(needed.Width / width, needed.Height / height);
        return turned with { MinWidth = ImgixLayout.ToPixels(scale * turned.GetTiltedSize(width, height).Width) };
    }
}
