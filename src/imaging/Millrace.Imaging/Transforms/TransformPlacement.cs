namespace Millrace.Imaging.Transforms;

/// <summary>
/// Normalizes the three gravity settings of a transform: the main gravity, the crop gravity and the extend gravity. The
/// crop gravity and the extend gravity are set to null if they equal the main gravity.
/// </summary>
internal static class TransformPlacement
{
    /// <summary>Returns whether the main gravity affects the output.</summary>
    public static bool UsesGravity(Transform t) =>
        CropsToBox(t) || (HasGravityCrop(t) && t.CropGravity is null) || (Extends(t) && t.ExtendGravity is null);

    /// <summary>Returns whether the source crop is positioned by gravity instead of explicit offsets.</summary>
    public static bool HasGravityCrop(Transform t) => t.Crop is { X: null };

    /// <summary>Returns whether the scaled image can exceed the target size, so that the excess is cropped.</summary>
    public static bool CropsToBox(Transform t) => t.Fit is Fit.Cover or Fit.CoverDown or Fit.Auto
        || ((t.MinWidth is not null || t.MinHeight is not null) && (t.Width is not null || t.Height is not null));

    /// <summary>Returns whether the transform can extend the canvas.</summary>
    public static bool Extends(Transform t) => t.Extend || t.ExtendRatio || t.Fit == Fit.Contain;

    /// <summary>Returns whether the transform has a fill, but nothing that it could fill.</summary>
    public static bool HasUnusedFill(Transform t) =>
        t.Fill is { IsBehind: false } && !Extends(t) && t.Padding == default;

    /// <summary>
    /// Returns the transform with normalized gravity settings. Settings that have no effect are removed.
    /// </summary>
    public static Transform Normalize(Transform t)
    {
        var (crop, extension) = (GetCropGravity(t), GetExtendGravity(t));
        var shared = CropsToBox(t) ? NormalizeGravity(t.Gravity) : crop ?? extension ?? Gravity.Center;
        var ownCrop = crop == shared ? null : crop;
        var ownExtension = extension == ToCanvasGravity(shared) ? null : extension;
        // Most transforms are already normalized. Skipping the copy saves a 300-byte allocation per request.
        return (shared, ownCrop, ownExtension) == (t.Gravity, t.CropGravity, t.ExtendGravity)
            ? t
            : t with { Gravity = shared, CropGravity = ownCrop, ExtendGravity = ownExtension };
    }

    /// <summary>Returns whether <see cref="Transform.FaceZoom"/> can affect the output.</summary>
    public static bool CanZoomToFaces(Transform t) => !HasGravityCrop(t)
        && t is { Gravity.Kind: GravityKind.Face, Fit: Fit.Cover or Fit.CoverDown, Trim: null, Tilt: 0, FaceCrop: 0 };

    public static bool CropsToFaces(Transform t) =>
        t.FaceCrop != 0 || t.Gravity.Kind == GravityKind.Face || t.CropGravity?.Kind == GravityKind.Face;

    /// <summary>Removes the options for faces that have no effect.</summary>
    public static Transform NormalizeFaces(Transform t)
    {
        if (t.FaceZoom != 0 && !CanZoomToFaces(t)) t = t with { FaceZoom = 0 };
        if (t.FacePosition is not null && !CropsToFaces(t)) t = t with { FacePosition = null };
        return t.FacePosition?.Point is { } point ? t with { FacePosition = new(NormalizeGravity(point)) } : t;
    }

    /// <summary>Resets the centering rule if the transform positions nothing.</summary>
    public static Transform NormalizeCentering(Transform t)
    {
        if (t.Centering == Centering.Exact) return t;
        if (CropsToBox(t) || HasGravityCrop(t) || Extends(t) || ScalesPadding(t)) return t;
        var sizesWatermark = t.Watermark is not null && t.GetWatermarks().Any(mark => mark.Size is not null);
        return sizesWatermark ? t : t with { Centering = Centering.Exact };
    }

    /// <summary>
    /// Converts a focus point to the equivalent compass point if both coordinates are at an edge or the center.
    /// </summary>
    public static Gravity NormalizeGravity(Gravity gravity) => gravity.IsDetected
        ? Gravity.Center with { Kind = gravity.Kind }
        : gravity with { Focus = !(IsCompassCoordinate(gravity.X) && IsCompassCoordinate(gravity.Y)) };

    private static bool ScalesPadding(Transform t) =>
        t.Padding != default && (t.Density != 1 || t.SideLimit is not null);

    private static Gravity? GetCropGravity(Transform t) =>
        HasGravityCrop(t) ? NormalizeGravity(t.CropGravity ?? t.Gravity) : null;

    private static Gravity? GetExtendGravity(Transform t) =>
        Extends(t) ? ToCanvasGravity(t.ExtendGravity ?? t.Gravity) : null;

    // There is no content to detect on an empty canvas, so the image is centered.
    private static Gravity ToCanvasGravity(Gravity gravity) =>
        gravity.IsDetected ? Gravity.Center : NormalizeGravity(gravity);

    private static bool IsCompassCoordinate(int point) => point is 0 or Geometry.FullScale / 2 or Geometry.FullScale;
}
