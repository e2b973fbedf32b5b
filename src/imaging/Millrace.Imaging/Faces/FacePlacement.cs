using System.Drawing;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Faces;

/// <summary>Applies <see cref="Transform.FacePosition"/> to a crop.</summary>
/// <param name="Position">The position in the orientation of the cropped image, or null for the default.</param>
public readonly record struct FacePlacement(FacePosition? Position)
{
    // The share of the spare height that is above the heads. A portrait looks best with the face above the center.
    private const float ShareAbove = 0.4f;

    /// <summary>Returns the placement for an image that has been rotated and flipped.</summary>
    public static FacePlacement InResult(Transform t) => new(t.FacePosition?.Point is { } point
        ? new(point with { OffsetX = ToShare(point.OffsetX, t.Width), OffsetY = ToShare(point.OffsetY, t.Height) })
        : t.FacePosition);

    /// <summary>Returns the placement for an image that has yet to be rotated and flipped.</summary>
    public static FacePlacement InSource(Transform t) =>
        new(InResult(t).Position?.Point is { } point ? new(t.TurnBack(point)) : t.FacePosition);

    /// <summary>Returns the top-left corner of a crop around a group of faces.</summary>
    internal (int X, int Y) Locate(RectangleF group, (int Width, int Height) image, (int Width, int Height) crop)
    {
        var x = new Axis(group.X, group.Width, crop.Width, image.Width);
        var y = new Axis(group.Y, group.Height, crop.Height, image.Height);
        return Position switch
        {
            null => (x.Divide(0.5f), y.Divide(ShareAbove)),
            { Point: { } p } => (x.Align(p.X, p.Focus, p.OffsetX), y.Align(p.Y, p.Focus, p.OffsetY)),
            _ => (x.KeepRatio(), y.KeepRatio()),
        };
    }

    // A share of the target size means the same before and after scaling.
    private static Extent ToShare(Extent offset, int? target) => offset.IsShare || target is not { } side
        ? offset
        : new((int)((long)offset.Value * Geometry.FullScale / side), IsShare: true);

    private readonly record struct Axis(float Start, float Length, int Crop, int Image)
    {
        public int Divide(float shareBefore) => Leave((Crop - Length) * shareBefore);

        public int KeepRatio() => Divide(Math.Clamp(Start / Math.Max(1, Image - Length), 0, 1));

        public int Align(int point, bool isFocus, Extent offset)
        {
            var share = (float)point / Geometry.FullScale;
            if (isFocus) return Leave((Crop * share) - (Length / 2));
            var shift = offset.IsShare ? (float)Crop * offset.Value / Geometry.FullScale : offset.Value;
            return Leave(((Crop - Length) * share) + (point == Geometry.FullScale ? -shift : shift));
        }

        private int Leave(float space) => (int)Math.Clamp(MathF.Round(Start - space), 0, Math.Max(0, Image - Crop));
    }
}
