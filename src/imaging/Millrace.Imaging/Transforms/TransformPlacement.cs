namespace Millrace.Imaging.Transforms;

/// <summary>
/// Gravity in its normal form. There are three places for it: one that all share, and one each of the crop and of the
/// extension, which are empty where they would say the same.
/// </summary>
internal static class TransformPlacement
{
    /// <summary>Whether the gravity that all share decides what is seen.</summary>
    public static bool UsesGravity(Transform t) =>
        CropsToBox(t) || (PlacesCrop(t) && t.CropGravity is null) || (Extends(t) && t.ExtendGravity is null);

    /// <summary>Whether the crop of the source is placed by gravity.</summary>
    public static bool PlacesCrop(Transform t) => t.Crop is { X: null };

    /// <summary>Whether the image may stand on a larger canvas.</summary>
    public static bool Extends(Transform t) => t.Extend || t.ExtendRatio || t.Fit == Fit.Contain;

    /// <summary>The transform with each gravity where it belongs, and with none that has no effect.</summary>
    public static Transform Of(Transform t)
    {
        var (crop, extension) = (OfCrop(t), OfExtension(t));
        var shared = CropsToBox(t) ? Compass(t.Gravity) : crop ?? extension ?? Gravity.Center;
        var ownCrop = crop == shared ? null : crop;
        var ownExtension = extension == OnCanvas(shared) ? null : extension;
        // Most have nothing to change, and each copy is 300 bytes of every request.
        return (shared, ownCrop, ownExtension) == (t.Gravity, t.CropGravity, t.ExtendGravity)
            ? t
            : t with { Gravity = shared, CropGravity = ownCrop, ExtendGravity = ownExtension };
    }

    /// <summary>A focus point on an edge or in the middle of both axes is the compass point of that name.</summary>
    public static Gravity Compass(Gravity gravity) => gravity.Kind == GravityKind.Smart
        ? Gravity.Smart
        : gravity with { Focus = !(OnCompass(gravity.X) && OnCompass(gravity.Y)) };

    private static Gravity? OfCrop(Transform t) => PlacesCrop(t) ? Compass(t.CropGravity ?? t.Gravity) : null;

    private static Gravity? OfExtension(Transform t) => Extends(t) ? OnCanvas(t.ExtendGravity ?? t.Gravity) : null;

    // Nothing on a canvas draws attention but the image itself.
    private static Gravity OnCanvas(Gravity gravity) =>
        gravity.Kind == GravityKind.Smart ? Gravity.Center : Compass(gravity);

    // What least sides make larger than the box is cropped to it.
    private static bool CropsToBox(Transform t) => t.Fit is Fit.Cover or Fit.CoverDown or Fit.Auto
        || ((t.MinWidth is not null || t.MinHeight is not null) && (t.Width is not null || t.Height is not null));

    private static bool OnCompass(int point) => point is 0 or Geometry.Whole / 2 or Geometry.Whole;
}
