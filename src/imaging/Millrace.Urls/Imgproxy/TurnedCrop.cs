using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Imgproxy;

/// <summary>
/// Converts between the crop of a URL, which refers to the rotated and flipped image, and that of a transform, which
/// crops first.
/// </summary>
internal static class TurnedCrop
{
    /// <remarks>The aspect ratio of the result is not rounded.</remarks>
    public static Transform ToSource(Transform t)
    {
        if (t.Crop is not { X: null } crop || t is { Rotate: 0, Flip: Flip.None }) return t;
        var (width, height) = t.Turn(crop.Width, crop.Height);
        return t with
        {
            Crop = new(null, null, width, height),
            CropGravity = t.TurnBack(t.CropGravity ?? t.Gravity),
            CropRatio = t is { Rotate: 90 or 270, CropRatio: { } ratio }
                ? ratio with { Value = 1 / ratio.Value }
                : t.CropRatio,
        };
    }

    // Every combination of turns and flips cancels out if it is applied four times.
    public static Transform FromSource(Transform t) => ToSource(ToSource(ToSource(t)));
}
