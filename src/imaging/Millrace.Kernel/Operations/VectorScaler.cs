using System.Numerics;
using Millrace.Imaging.Faces;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Operations;

/// <summary>
/// Applies the geometric steps of <see cref="Scaler"/> to a vector image. Trimming, cropping and scaling only select a
/// window, which is then rendered at the output resolution.
/// </summary>
internal static class VectorScaler
{
    // The longer side of the preview in which smart gravity looks for the subject.
    private const double PreviewSide = 512;

    /// <summary>Renders the part of the image that appears in the output.</summary>
    /// <param name="check">Throws if the result would exceed the limits.</param>
    /// <exception cref="ImageDecodeException">The conversion is rejected.</exception>
    public static WorkingImage Scale(
        VectorRenderer source, Transform transform, Action<ScalePlan>? check = null,
        IReadOnlyList<FaceBox>? faces = null)
    {
        faces ??= [];
        var trimmed = transform.Trim is null ? source.Bounds : VectorTrimming.Find(source, transform);
        var area = Crop(source, transform, trimmed, faces) ?? throw Scaler.RejectCrop(trimmed.Width, trimmed.Height);
        var (plan, scaleX, scaleY) = VectorGeometry.PlanScale(transform, area);
        // Without a tilt, the pixels outside the target box are never rendered, so they do not count toward the limits.
        check?.Invoke(
            transform.Tilt != 0 ? plan : plan with { ScaledWidth = plan.CropWidth, ScaledHeight = plan.CropHeight });
        var scaled = VectorGeometry.GetWindow(source.Bounds, area, scaleX, scaleY);
        if (transform.Tilt != 0) return Render(source, transform, plan, scaled, faces);
        var box = GetBox(source, transform, plan, area, scaled.Region, faces);
        var region = box with { X = scaled.Region.X + box.X, Y = scaled.Region.Y + box.Y };
        return Render(source, transform, plan, scaled with { Region = region }, faces);
    }

    private static WorkingImage Render(
        VectorRenderer source, Transform transform, ScalePlan plan, VectorWindow window, IReadOnlyList<FaceBox> faces)
    {
        var picture = new WorkingImage(source.Render(window), frames: 1)
        {
            SourceSize = (window.FullWidth, window.FullHeight),
            FromSource = Matrix3x2.CreateTranslation(-window.Region.X, -window.Region.Y),
            Faces = faces,
        };
        try
        {
            Scaler.RotateAndFlip(picture, transform);
            Scaler.CropToBox(picture, transform, plan);
            return picture;
        }
        catch
        {
            picture.Dispose();
            throw;
        }
    }

    private static VectorArea? Crop(
        VectorRenderer source, Transform transform, VectorArea area, IReadOnlyList<FaceBox> faces)
    {
        if (VectorGeometry.Crop(transform, area) is not { } cropped) return null;
        var gravity = transform.CropGravity ?? transform.Gravity;
        if (transform.Crop is not { X: null } || !gravity.IsDetected) return cropped;
        var (x, y) = FindSubject(
            source, area, (cropped.Width / area.Width, cropped.Height / area.Height), gravity, faces,
            FacePlacement.InSource(transform));
        return cropped with
        {
            X = area.X + (x * (area.Width - cropped.Width)),
            Y = area.Y + (y * (area.Height - cropped.Height)),
        };
    }

    // Returns the target box within the scaled area, before rotation and flipping.
    private static PixelRectangle GetBox(
        VectorRenderer source, Transform transform, ScalePlan plan, VectorArea area, PixelRectangle scaled,
        IReadOnlyList<FaceBox> faces)
    {
        var (width, height) = transform.Turn(plan.CropWidth, plan.CropHeight);
        var (roomX, roomY) = (scaled.Width - width, scaled.Height - height);
        if ((roomX, roomY) == (0, 0)) return new PixelRectangle(0, 0, width, height);
        if (transform.Gravity.IsDetected)
        {
            var subject = FindSubject(
                source, area, ((double)width / scaled.Width, (double)height / scaled.Height), transform.Gravity, faces,
                FacePlacement.InSource(transform));
            return new PixelRectangle((int)(subject.X * roomX), (int)(subject.Y * roomY), width, height);
        }
        var (x, y) = Geometry.GetPosition(
            transform.Gravity, plan.ScaledWidth, plan.ScaledHeight, plan.CropWidth, plan.CropHeight, plan.Density,
            transform.Centering);
        // The possible positions form a rectangle, which turns in the same way as the image.
        Matrix3x2.Invert(Scaler.GetRotationMatrix(transform, roomX, roomY), out var back);
        var position = Vector2.Transform(new Vector2(x, y), back);
        return new PixelRectangle((int)position.X, (int)position.Y, width, height);
    }

    /// <summary>Finds the most interesting part of an area. The size is given as a fraction of the area.</summary>
    /// <returns>The position on each axis, from 0 (at the start of the area) to 1 (at its end).</returns>
    private static (double X, double Y) FindSubject(
        VectorRenderer source, VectorArea area, (double Width, double Height) size, Gravity gravity,
        IReadOnlyList<FaceBox> faces, FacePlacement placement)
    {
        var scale = PreviewSide / Math.Max(area.Width, area.Height);
        var window = VectorGeometry.GetWindow(source.Bounds, area, scale, scale);
        var (left, top, across, down) = window.Region;
        var width = Math.Clamp((int)Math.Round(across * size.Width), 1, across);
        var height = Math.Clamp((int)Math.Round(down * size.Height), 1, down);
        var toPixels =
            Matrix3x2.CreateScale(window.FullWidth, window.FullHeight) * Matrix3x2.CreateTranslation(-left, -top);
        var (x, y) = FaceFraming.Place(
                gravity.Kind == GravityKind.Face ? faces : [], toPixels, (across, down), (width, height), placement)
            ?? FindInteresting(source, window, width, height);
        return (x / Math.Max(1.0, across - width), y / Math.Max(1.0, down - height));
    }

    private static (int X, int Y) FindInteresting(VectorRenderer source, VectorWindow window, int width, int height)
    {
        using var rendered = source.Render(window);
        using var preview = rendered.CopyMemory();
        using var subject = preview.Smartcrop(width, height, interesting: Enums.Interesting.Attention);
        return (-subject.Xoffset, -subject.Yoffset);
    }
}
