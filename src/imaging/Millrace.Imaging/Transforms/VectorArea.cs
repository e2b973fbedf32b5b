namespace Millrace.Imaging.Transforms;

/// <summary>
/// A rectangle in a vector image, in pixels at the size that the image declares. The values can be fractional.
/// </summary>
public readonly record struct VectorArea(double X, double Y, double Width, double Height)
{
    public double Right => X + Width;

    public double Bottom => Y + Height;
}
