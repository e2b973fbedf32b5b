using System.Numerics;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Faces;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Planes;
using Millrace.Kernel.Decode;
using Millrace.Kernel.FastPath;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Operations;

/// <summary>
/// Decodes an image and applies the geometric steps in this order: orient, trim, crop, rotate, flip, scale, crop to the
/// target box. Without trim or crop, the decoder shrinks on load; decoding a JPEG at one eighth of its size takes a
/// tenth of the time. Otherwise, the image is decoded at full size.
/// </summary>
internal static class Scaler
{
    /// <summary>Decodes and scales the source image.</summary>
    /// <param name="check">Throws if the result would exceed the limits.</param>
    /// <exception cref="ImageDecodeException">The conversion is rejected.</exception>
    public static WorkingImage Scale(
        SourceImage source, Transform transform, Action<ScalePlan>? check = null, IReadOnlyList<FaceBox>? faces = null)
    {
        if (transform.Trim is null && transform.Crop is null) return ScaleOnLoad(source, transform, check, faces ?? []);
        // Trimming needs random access because it finds the border first. Cropping can stream rows.
        var picture = Decode(source, randomAccess: transform.Trim is not null);
        picture.Faces = faces ?? [];
        try
        {
            TrimAndCrop(picture, transform);
            RotateAndScale(picture, transform, check);
            return picture;
        }
        catch
        {
            picture.Dispose();
            throw;
        }
    }

    /// <summary>Returns the error for a crop that lies outside an image of the given dimensions.</summary>
    public static ImageDecodeException RejectCrop(double width, double height) => new(
        ConversionFailure.TransformImpossible,
        FormattableString.Invariant($"The crop lies outside the image, which is {width:0.##} × {height:0.##}."));

    private static WorkingImage ScaleOnLoad(
        SourceImage source, Transform transform, Action<ScalePlan>? check, IReadOnlyList<FaceBox> faces)
    {
        var (plan, (width, height)) = DecodeSize.PlanUpright(transform, source.Width, source.Height);
        check?.Invoke(plan);
        var picture = (width, height) == (source.Width, source.Height)
            ? Decode(source, randomAccess: false)
            : Thumbnail(source, width, height, transform.Interpolation);
        picture.Faces = faces;
        try
        {
            RotateAndFlip(picture, transform);
            CropToBox(picture, transform, plan);
            return picture;
        }
        catch
        {
            picture.Dispose();
            throw;
        }
    }

    private static WorkingImage Decode(SourceImage source, bool randomAccess)
    {
        var image = randomAccess || source.IsOriented ? source.ReadWhole() : source.Read(source.Width, source.Height);
        var picture = new WorkingImage(image, source.Frames) { SourceSize = (source.Width, source.Height) };
        picture.HasSourceColors = !source.NeedsTransform;
        if (source.IsOriented) picture.Apply(image => image.Autorot());
        picture.Apply(image => ConvertColors(image, source));
        return picture;
    }

    private static Image ConvertColors(Image image, SourceImage source) =>
        source.IsHighBitDepth ? HighBitDepth.ToSrgb(image, source.NeedsTransform)
        : source.NeedsTransform ? Colors.ToSrgb(image)
        : Colors.ToEightBits(image);

    private static WorkingImage Thumbnail(SourceImage source, int width, int height, Interpolation interpolation)
    {
        var picture = new WorkingImage(source.Read(width, height), source.Frames)
        {
            SourceSize = (source.Width, source.Height),
            FromSource = Matrix3x2.CreateScale((float)width / source.Width, (float)height / source.Height),
        };
        var (across, down) = source.IsTransposed ? (height, width) : (width, height);
        var isCmyk = source.Frames == 1 && picture.Image.Interpretation == Enums.Interpretation.Cmyk;
        var partial = source.GetPartialSize(width, height);
        if (isCmyk) ResizeInks(picture, source, across, down, interpolation, partial);
        else if (source.Frames == 1) ResizeStill(picture, source, across, down, interpolation, partial);
        // Frames are stacked vertically and decoded in order. Resize each one separately so that they do not blend.
        else picture.ApplyToFrames(frame => ResizeToMemory(frame, across, down, interpolation));
        if (!isCmyk) picture.Apply(image => ConvertColors(image, source));
        if (!source.IsOriented) return picture;
        picture.Materialize();
        picture.Apply(image => image.Autorot());
        return picture;
    }

    // The average of two inks does not have their average color, which shows at sharp edges. Converting every pixel is
    // slow, so a large image is first reduced to twice the size of the result.
    private static void ResizeInks(
        WorkingImage picture, SourceImage source, int width, int height, Interpolation interpolation,
        (double, double)? partial)
    {
        var isLarge = picture.Width > 3 * width && picture.Height > 3 * height;
        if (isLarge) ResizeStill(picture, source, 2 * width, 2 * height, interpolation, partial);
        picture.Apply(image => ConvertColors(image, source));
        ResizeStill(picture, source, width, height, interpolation, isLarge ? null : partial);
    }

    private static void ResizeStill(
        WorkingImage picture, SourceImage source, int width, int height, Interpolation interpolation,
        (double, double)? partial)
    {
        if (partial is { } size)
        {
            picture.Apply(image => Resampling.ReducePartial(image, size, width, height, interpolation));
            return;
        }
        var isPng = source.Header.Format == ImageFormat.Png;
        var png = isPng ? OpenPng(source) : null;
        picture.Apply(image => isPng
            ? Resampling.ResizePng(image, width, height, interpolation, png)
            : Resampling.Resize(image, width, height, interpolation));
        if (png is { IsDecoded: true }) source.MarkAsRead();
    }

    private static PngSource? OpenPng(SourceImage source) =>
        source.File is { } file && PngSource.Open(file, source.Header) is { } png && png.PixelBytes == source.PixelBytes
            ? png
            : null;

    private static Image ResizeToMemory(Image frame, int width, int height, Interpolation interpolation)
    {
        var resized = Resampling.Resize(frame, width, height, interpolation);
        if (ReferenceEquals(resized, frame)) return frame.CopyMemory();
        using (resized) return resized.CopyMemory();
    }

    private static void TrimAndCrop(WorkingImage picture, Transform transform)
    {
        if (transform.Trim is not null && Trimming.Find(picture, transform) is { } left) Extract(picture, left);
        if (transform.Crop is not { } crop) return;
        if (Geometry.GetCropRegion(transform, picture.Width, picture.Height) is not { } region)
            throw RejectCrop(picture.Width, picture.Height);
        var gravity = transform.CropGravity ?? transform.Gravity;
        if (crop.X is null && gravity.IsDetected)
            CropToSubject(picture, gravity, region.Width, region.Height, FacePlacement.InSource(transform));
        else Extract(picture, region);
    }

    private static void RotateAndScale(WorkingImage picture, Transform transform, Action<ScalePlan>? check)
    {
        var (plan, sides) = DecodeSize.PlanUpright(transform, picture.Width, picture.Height);
        check?.Invoke(plan);
        RotateAndFlip(picture, transform);
        var (width, height) = transform.Turn(sides.Width, sides.Height);
        if ((width, height) != (picture.Width, picture.Height))
        {
            picture.FromSource *= Matrix3x2.CreateScale((float)width / picture.Width, (float)height / picture.Height);
            picture.ApplyToFrames(image => Resampling.Resize(image, width, height, transform.Interpolation));
        }

        CropToBox(picture, transform, plan);
    }

    /// <summary>Applies the rotation and then the flip of a transform.</summary>
    public static void RotateAndFlip(WorkingImage picture, Transform transform)
    {
        if (transform.Rotate == 0 && transform.Flip == Flip.None) return;
        picture.Materialize();
        picture.FromSource *= GetRotationMatrix(transform, picture.Width, picture.Height);
        picture.ApplyToFrames(image => transform.Rotate switch
        {
            90 => image.Rot(Enums.Angle.D90),
            180 => image.Rot(Enums.Angle.D180),
            270 => image.Rot(Enums.Angle.D270),
            _ => image,
        });
        if (transform.Flip is Flip.Horizontal or Flip.Both)
            picture.Apply(image => image.Flip(Enums.Direction.Horizontal));
        if (transform.Flip is Flip.Vertical or Flip.Both)
            picture.ApplyToFrames(image => image.Flip(Enums.Direction.Vertical));
    }

    /// <summary>Returns the coordinate transform of <see cref="RotateAndFlip"/> for the given dimensions.</summary>
    public static Matrix3x2 GetRotationMatrix(Transform transform, int width, int height)
    {
        var turned = transform.Rotate switch
        {
            90 => new Matrix3x2(0, 1, -1, 0, height, 0),
            180 => new Matrix3x2(-1, 0, 0, -1, width, height),
            270 => new Matrix3x2(0, -1, 1, 0, 0, width),
            _ => Matrix3x2.Identity,
        };
        (width, height) = transform.Turn(width, height);
        if (transform.Flip is Flip.Horizontal or Flip.Both) turned *= new Matrix3x2(-1, 0, 0, 1, width, 0);
        if (transform.Flip is Flip.Vertical or Flip.Both) turned *= new Matrix3x2(1, 0, 0, -1, 0, height);
        return turned;
    }

    /// <summary>Applies the tilt to a scaled and turned image, and crops the result to the target box.</summary>
    public static void CropToBox(WorkingImage picture, Transform transform, ScalePlan plan)
    {
        if (transform.Tilt != 0) Tilting.Apply(picture, transform, plan);
        picture.Plan = plan;
        if ((plan.CropWidth, plan.CropHeight) == (picture.Width, picture.Height)) return;
        if (transform.Gravity.IsDetected)
        {
            CropToSubject(
                picture, transform.Gravity, plan.CropWidth, plan.CropHeight, FacePlacement.InResult(transform));
            return;
        }
        var (x, y) = Geometry.GetPosition(
            transform.Gravity, picture.Width, picture.Height, plan.CropWidth, plan.CropHeight, plan.Density,
            transform.Centering);
        Extract(picture, new PixelRectangle(x, y, plan.CropWidth, plan.CropHeight));
    }

    private static void CropToSubject(
        WorkingImage picture, Gravity gravity, int width, int height, FacePlacement placement)
    {
        var faces = gravity.Kind == GravityKind.Face ? picture.Faces : [];
        var place = FaceFraming.Place(
            faces, picture.FromFractions, (picture.Width, picture.Height), (width, height), placement);
        Extract(picture, place is var (x, y) ? new(x, y, width, height) : SmartCrop.Locate(picture, width, height));
    }

    private static void Extract(WorkingImage picture, PixelRectangle region)
    {
        picture.FromSource *= Matrix3x2.CreateTranslation(-region.X, -region.Y);
        if (picture.Planes is { } planes)
        {
            picture.Replace(planes.Crop(region));
            return;
        }
        if (picture.Frames == 1)
        {
            picture.Apply(image => image.ExtractArea(region.X, region.Y, region.Width, region.Height));
            return;
        }
        // Crop each frame as it is decoded so that only the cropped regions stay in memory.
        picture.ApplyToFrames(image =>
        {
            using var left = image.ExtractArea(region.X, region.Y, region.Width, region.Height);
            return left.CopyMemory();
        });
    }
}
