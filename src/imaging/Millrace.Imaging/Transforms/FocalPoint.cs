using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Transforms;

/// <summary>
/// The point of an image that its crops keep in view. Unlike a gravity, it refers to the upright source, whatever a
/// transform does before it crops. Coordinates are in ten-thousandths of the width and height, from the top left.
/// </summary>
public readonly record struct FocalPoint(int X, int Y)
{
    /// <summary>Creates a point from fractions of the width and height, which must be from 0 to 1.</summary>
    public static FocalPoint FromFractions(double x, double y) => new(ToCoordinate(x), ToCoordinate(y));

    /// <summary>Returns whether a transform has a crop that a focal point could position.</summary>
    public static bool CanAffect(Transform transform) => transform is { FaceCrop: 0, Crop: null or { X: null } }
        && (transform.Crop is not null || TransformPlacement.CropsToBox(transform));

    /// <summary>Returns the canonical transform whose crops are as centered on this point as possible.</summary>
    /// <param name="source">A header with its <see cref="ImageHeader.Shape"/>.</param>
    public Transform ApplyTo(Transform transform, ImageHeader source)
    {
        if (!CanAffect(transform)) return transform;
        var point = ToGravity();
        if (!transform.AutoOrient && source.IsOriented(autoOrient: true) && source.Shape is { } shape)
            point = Orientations.ToTransform(shape.Orientation).TurnBack(point);

        // The gravity would also position the image on an extended canvas.
        var cropped = transform with { CropGravity = point, ExtendGravity = transform.ExtendGravity ?? Gravity.Center };
        var (width, height) = source.GetOrientedSize(transform.AutoOrient);
        var area = Geometry.GetCropRegion(cropped, width, height)!.Value;
        var inArea = FromFractions(
            ((ToFraction(point.X) * width) - area.X) / area.Width,
            ((ToFraction(point.Y) * height) - area.Y) / area.Height);
        var turned = transform.TurnForward(inArea.ToGravity());
        return CanonicalTransform.Normalize(cropped with { Gravity = Tilt(transform, turned, area) });
    }

    private static int ToCoordinate(double fraction) =>
        (int)Math.Round(Math.Clamp(fraction, 0, 1) * Geometry.FullScale);

    private static double ToFraction(int coordinate) => (double)coordinate / Geometry.FullScale;

    // The tilt precedes the flip, so a mirrored image leans the other way.
    private static Gravity Tilt(Transform transform, Gravity point, PixelRectangle area)
    {
        var (width, height) = transform.Turn(area.Width, area.Height);
        var degrees = transform.Flip is Flip.Horizontal or Flip.Vertical ? -transform.Tilt : transform.Tilt;
        var (sin, cos) = double.SinCosPi((double)degrees / 180);
        var right = (ToFraction(point.X) - 0.5) * width;
        var down = (ToFraction(point.Y) - 0.5) * height;
        var canvas = transform.GetTiltedSize(width, height);
        return FromFractions(
            0.5 + (((right * cos) - (down * sin)) / canvas.Width),
            0.5 + (((right * sin) + (down * cos)) / canvas.Height)).ToGravity();
    }

    private Gravity ToGravity() => new(GravityKind.Point, X, Y, Focus: true);
}
