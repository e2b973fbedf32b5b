using System.Numerics;
using Millrace.Imaging.Conversions;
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
    /// <returns>
    /// Null if the conversion is rejected, in which case <paramref name="refusal"/> contains the error.
    /// </returns>
    public static WorkingImage? Scale(
        VectorRenderer source, Transform transform, Func<ScalePlan, ConversionOutcome?> check,
        out ConversionOutcome? refusal)
    {
        var trimmed = transform.Trim is null ? source.Bounds : VectorTrimming.Find(source, transform);
        if (Crop(source, transform, trimmed) is not { } area)
        {
            refusal = Scaler.RejectCrop(trimmed.Width, trimmed.Height);
            return null;
        }
        var (plan, scaleX, scaleY) = VectorGeometry.PlanScale(transform, area);
        // Without a tilt, the pixels outside the target box are never rendered, so they do not count toward the limits.
        refusal = check(
            transform.Tilt != 0 ? plan : plan with { ScaledWidth = plan.CropWidth, ScaledHeight = plan.CropHeight });
        if (refusal is not null) return null;
        var scaled = VectorGeometry.GetWindow(source.Bounds, area, scaleX, scaleY);
        if (transform.Tilt != 0) return Render(source, transform, plan, scaled);
        var box = GetBox(source, transform, plan, area, scaled.Region);
        var region = box with { X = scaled.Region.X + box.X, Y = scaled.Region.Y + box.Y };
        return Render(source, transform, plan, scaled with { Region = region });
    }

    private static WorkingImage Render(VectorRenderer source, Transform transform, ScalePlan plan, VectorWindow window)
    {
        var picture = new WorkingImage(source.Render(window), frames: 1)
        {
            SourceSize = (window.FullWidth, window.FullHeight),
            FromSource = Matrix3x2.CreateTranslation(-window.Region.X, -window.Region.Y),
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

    private static VectorArea? Crop(VectorRenderer source, Transform transform, VectorArea area)
    {
        if (VectorGeometry.Crop(transform, area) is not { } cropped) return null;
        if (transform.Crop is not { X: null } || (transform.CropGravity ?? transform.Gravity).Kind != GravityKind.Smart)
            return cropped;
        var (x, y) = FindSubject(source, area, cropped.Width / area.Width, cropped.Height / area.Height);
        return cropped with
        {
            X = area.X + (x * (area.Width - cropped.Width)),
            Y = area.Y + (y * (area.Height - cropped.Height)),
        };
    }

    // Returns the target box within the scaled area, before rotation and flipping.
    private static PixelRectangle GetBox(
        VectorRenderer source, Transform transform, ScalePlan plan, VectorArea area, PixelRectangle scaled)
    {
        var (width, height) = transform.Turn(plan.CropWidth, plan.CropHeight);
        var (roomX, roomY) = (scaled.Width - width, scaled.Height - height);
        if ((roomX, roomY) == (0, 0)) return new PixelRectangle(0, 0, width, height);
        if (transform.Gravity.Kind == GravityKind.Smart)
        {
            var subject = FindSubject(source, area, (double)width / scaled.Width, (double)height / scaled.Height);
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
    private static (double X, double Y) FindSubject(VectorRenderer source, VectorArea area, double width, double height)
    {
        var scale = PreviewSide / Math.Max(area.Width, area.Height);
        using var rendered = source.Render(VectorGeometry.GetWindow(source.Bounds, area, scale, scale));
        using var preview = rendered.CopyMemory();
        using var subject = preview.Smartcrop(
            Math.Clamp((int)Math.Round(preview.Width * width), 1, preview.Width),
            Math.Clamp((int)Math.Round(preview.Height * height), 1, preview.Height),
            interesting: Enums.Interesting.Attention);
        return (-subject.Xoffset / Math.Max(1.0, preview.Width - subject.Width),
            -subject.Yoffset / Math.Max(1.0, preview.Height - subject.Height));
    }
}
