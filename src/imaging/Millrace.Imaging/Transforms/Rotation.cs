namespace Millrace.Imaging.Transforms;

/// <summary>The geometry of a rotation by any angle. The canvas grows to contain the rotated image.</summary>
public static class Rotation
{
    /// <summary>Sets a clockwise rotation, as quarter turns and a tilt.</summary>
    public static Transform WithAngle(this Transform transform, decimal degrees)
    {
        var angle = ((decimal.Round(degrees, 2) % 360) + 360) % 360;
        return transform with { Rotate = (int)(angle / 90) * 90, Tilt = angle % 90 };
    }

    /// <summary>Exchanges the sides if the transform has an odd number of quarter turns.</summary>
    public static (T Width, T Height) Turn<T>(this Transform transform, T width, T height) =>
        transform.Rotate is 90 or 270 ? (height, width) : (width, height);

    /// <summary>Converts a position in the turned and flipped image to the same position in the source.</summary>
    public static Gravity TurnBack(this Transform transform, Gravity gravity)
    {
        if (transform.Flip is Flip.Horizontal or Flip.Both) gravity = Mirror(gravity);
        if (transform.Flip is Flip.Vertical or Flip.Both) gravity = Transpose(Mirror(Transpose(gravity)));
        for (var degrees = 0; degrees < transform.Rotate; degrees += 90) gravity = Transpose(Mirror(gravity));
        return gravity;
    }

    /// <summary>The inverse of <see cref="TurnBack"/>, which cancels out if it is applied four times.</summary>
    internal static Gravity TurnForward(this Transform transform, Gravity gravity) =>
        transform.TurnBack(transform.TurnBack(transform.TurnBack(gravity)));

    /// <summary>Returns the size of the rectangle that contains a tilted image.</summary>
    public static (double Width, double Height) GetTiltedSize(this Transform transform, double width, double height)
    {
        var (sin, cos) = double.SinCosPi((double)transform.Tilt / 180);
        return ((width * cos) + (height * sin), (width * sin) + (height * cos));
    }

    /// <summary>Returns the scale at which a turned image is tilted, so that the tilt only has to stretch it.</summary>
    internal static double GetScale(Transform transform, ScalePlan plan, double width, double height)
    {
        var tilted = transform.GetTiltedSize(width, height);
        return Math.Sqrt(plan.ScaledWidth / tilted.Width * (plan.ScaledHeight / tilted.Height));
    }

    // An offset from an edge points inward on either side, but an offset from the center has a direction.
    private static Gravity Mirror(Gravity g) => g with
    {
        X = Geometry.FullScale - g.X,
        OffsetX = g.X == Gravity.Center.X ? g.OffsetX with { Value = -g.OffsetX.Value } : g.OffsetX,
    };

    private static Gravity Transpose(Gravity g) =>
        g with { X = g.Y, Y = g.X, OffsetX = g.OffsetY, OffsetY = g.OffsetX };
}
