using System.Drawing;
using System.Numerics;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Faces;

/// <summary>
/// Positions a crop around faces. The result depends on the crop's share of the image, but not on its resolution, so
/// all sizes of a responsive image show the same faces.
/// </summary>
public static class FaceFraming
{
    // A face that is less than a third as wide as the main face belongs to the background.
    private const float AreaShareMin = 1 / 9f;

    /// <summary>Returns whether a transform crops around faces.</summary>
    public static bool IsNeeded(Transform transform) => TransformPlacement.CropsToFaces(transform);

    /// <summary>Returns the position of a crop that has the main face, and as many others as fit.</summary>
    /// <param name="toPixels">Maps the fractions of the faces to the pixels of the image.</param>
    /// <returns>Null if the image shows none of the faces.</returns>
    public static (int X, int Y)? Place(
        IReadOnlyList<FaceBox> faces, Matrix3x2 toPixels, (int Width, int Height) image, (int Width, int Height) crop,
        FacePlacement placement)
    {
        var heads = FindSubjects(faces, toPixels, image).ConvertAll(face => face.GetHead());
        return heads.Count == 0 ? null : placement.Locate(FindGroup(heads, toPixels, image, crop), image, crop);
    }

    /// <summary>Replaces <see cref="Transform.FaceZoom"/> or <see cref="Transform.FaceCrop"/> with a crop.</summary>
    public static Transform ApplyZoom(Transform transform, IReadOnlyList<FaceBox> faces, ImageHeader source)
    {
        if (transform.FaceCrop != 0) return CropToFaces(transform, faces, source);
        var size = source.GetOrientedSize(transform.AutoOrient);
        if (transform.FaceZoom == 0 || Geometry.GetCropRegion(transform, size.Width, size.Height) is not { } area)
            return transform;
        var toPixels = Matrix3x2.CreateScale(size.Width, size.Height) * Matrix3x2.CreateTranslation(-area.X, -area.Y);
        var (image, isVector) = ((area.Width, area.Height), source.Format.IsVector());
        var subjects = FindSubjects(faces, toPixels, image);
        if (subjects.Count == 0) return transform;
        var plan = DecodeSize.PlanUpright(transform, area.Width, area.Height).Plan;
        var (width, height) = transform.Turn(plan.CropWidth, plan.CropHeight);
        // Each scale is a number of source pixels per output pixel.
        var widest = Math.Min((float)area.Width / width, (float)area.Height / height);
        var heads = FindGroup(subjects.ConvertAll(face => face.GetHead()), toPixels, image, GetSize(widest));
        var closest = Math.Max(heads.Width / width, heads.Height / height);
        var scale = float.Lerp(widest, closest, (float)transform.FaceZoom);
        if (!transform.Enlarge && !isVector) scale = Math.Max(scale, 1);
        if (scale >= widest) return transform;
        var crop = GetSize(scale);
        var (x, y) = FacePlacement.InSource(transform).Locate(heads, image, crop);
        return WithCrop(transform, new(area.X + x, area.Y + y, crop.Width, crop.Height), source);

        (int Width, int Height) GetSize(float factor) =>
            ((int)Math.Ceiling(width * factor), (int)Math.Ceiling(height * factor));
    }

    private static Transform CropToFaces(Transform transform, IReadOnlyList<FaceBox> faces, ImageHeader source)
    {
        var size = source.GetOrientedSize(transform.AutoOrient);
        var toPixels = Matrix3x2.CreateScale(size.Width, size.Height);
        var subjects = FindSubjects(faces, toPixels, size);
        if (subjects.Count == 0) return transform;
        var hasRatio = transform is { Fit: Fit.Cover or Fit.CoverDown, Width: not null, Height: not null };
        var (across, down) = hasRatio ? transform.Turn(transform.Width!.Value, transform.Height!.Value) : size;
        var widest = Math.Min((float)size.Width / across, (float)size.Height / down);
        var group = FindGroup(subjects, toPixels, size, Round(new SizeF(across, down) * widest));
        var area = group.Size * (float)transform.FaceCrop;
        var crop = Round(hasRatio
            ? new SizeF(across, down) * Math.Min(widest, Math.Max(area.Width / across, area.Height / down))
            : area);
        var placement = new FacePlacement(FacePlacement.InSource(transform).Position ?? new(Gravity.Center));
        var (x, y) = placement.Locate(group, size, crop);
        // Trimming would move the coordinates.
        return WithCrop(transform with { Trim = null }, new(x, y, crop.Width, crop.Height), source);

        (int Width, int Height) Round(SizeF exact) => (
            (int)Math.Clamp(MathF.Round(exact.Width), 1, size.Width),
            (int)Math.Clamp(MathF.Round(exact.Height), 1, size.Height));
    }

    private static Transform WithCrop(Transform transform, PixelRectangle area, ImageHeader source)
    {
        var (width, height) = source.GetOrientedSize(transform.AutoOrient);
        return transform with
        {
            Crop = new(
                ToExtent(area.X, width), ToExtent(area.Y, height), ToExtent(area.Width, width),
                ToExtent(area.Height, height)),
        };

        // The header of a PDF can have the size of another page.
        Extent ToExtent(int length, int side) =>
            source.Format.IsVector() ? new((int)((long)length * Geometry.FullScale / side), true) : new(length);
    }

    // Returns the faces that matter, starting with the main one.
    private static List<FaceBox> FindSubjects(
        IReadOnlyList<FaceBox> faces, Matrix3x2 toPixels, (int Width, int Height) image)
    {
        var whole = new RectangleF(0, 0, image.Width, image.Height);
        var shown = faces.Where(face => whole.Contains(GetCenter(face.GetBounds(toPixels))))
            .OrderByDescending(face => GetArea(face) * face.Confidence).ToList();
        return [.. shown.Where(face => GetArea(face) >= GetArea(shown[0]) * AreaShareMin)];
    }

    // Returns the bounds of the first box and of the others that fit into a crop with it.
    private static RectangleF FindGroup(
        List<FaceBox> subjects, Matrix3x2 toPixels, (int Width, int Height) image, (int Width, int Height) crop)
    {
        var group = subjects[0].GetBounds(toPixels);
        foreach (var face in subjects.Skip(1))
        {
            var joined = RectangleF.Union(group, face.GetBounds(toPixels));
            if (Fits(joined.Width, crop.Width, image.Width) && Fits(joined.Height, crop.Height, image.Height))
                group = joined;
        }
        return group;
    }

    private static bool Fits(float length, int crop, int image) => length <= crop || crop >= image;

    private static float GetArea(FaceBox face) => face.Width * face.Height;

    private static PointF GetCenter(RectangleF area) => new(area.X + (area.Width / 2), area.Y + (area.Height / 2));
}
