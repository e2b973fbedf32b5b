using System.Numerics;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Pixels;
using NetVips;
using Source = Millrace.Kernel.Decode.Source;

namespace Millrace.Kernel.Operations;

/// <summary>
/// Decodes an image and applies the geometric steps in this order: orient, trim, crop, rotate, flip, scale, crop to the
/// target box. Without trim or crop, the decoder shrinks on load; decoding a JPEG at one eighth of its size takes a
/// tenth of the time. Otherwise, the image is decoded at full size.
/// </summary>
internal static class Scaler
{
    /// <returns>Null if the conversion is rejected, in which case <paramref name="refusal"/> has the error.</returns>
    public static Picture? Scale(
        Source source, Transform transform, Func<ScalePlan, ConversionOutcome?> check,
        out ConversionOutcome? refusal)
    {
        if (transform.Trim is null && transform.Crop is null) return Direct(source, transform, check, out refusal);
        // Trimming needs random access because it finds the border first. Cropping can stream rows.
        var picture = Decode(source, randomAccess: transform.Trim is not null);
        try
        {
            refusal = Cut(picture, transform) ?? Turn(picture, transform, check);
            if (refusal is null) return picture;
        }
        catch
        {
            picture.Dispose();
            throw;
        }
        picture.Dispose();
        return null;
    }

    private static Picture? Direct(
        Source source, Transform transform, Func<ScalePlan, ConversionOutcome?> check,
        out ConversionOutcome? refusal)
    {
        var (plan, (width, height)) = DecodeSize.PlanUpright(transform, source.Width, source.Height);
        refusal = check(plan);
        if (refusal is not null) return null;
        var picture = (width, height) == (source.Width, source.Height)
            ? Decode(source, randomAccess: false)
            : Thumbnail(source, width, height, transform.Interpolation);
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

    private static Picture Decode(Source source, bool randomAccess)
    {
        var image = randomAccess || source.IsOriented ? source.ReadWhole() : source.Read(source.Width, source.Height);
        var picture = new Picture(image, source.Frames) { SourceSides = (source.Width, source.Height) };
        if (source.IsOriented) picture.Apply(image => image.Autorot());
        picture.Apply(image => InColors(image, source));
        return picture;
    }

    private static Image InColors(Image image, Source source) =>
        source.IsDeep ? DeepPixels.ToSrgb(image, source.NeedsTransform)
        : source.NeedsTransform ? Colors.ToSrgb(image)
        : Colors.ToEightBits(image);

    private static Picture Thumbnail(Source source, int width, int height, Interpolation interpolation)
    {
        var picture = new Picture(source.Read(width, height), source.Frames)
        {
            SourceSides = (source.Width, source.Height),
            FromSource = Matrix3x2.CreateScale((float)width / source.Width, (float)height / source.Height),
        };
        var (across, down) = source.IsTurned ? (height, width) : (width, height);
        // Frames are stacked vertically and decoded in order. Resize each one separately so that they do not blend.
        if (source.Frames == 1) picture.Apply(image => Resampling.Resize(image, across, down, interpolation));
        else picture.ApplyToFrames(frame => InMemory(frame, across, down, interpolation));
        picture.Apply(image => InColors(image, source));
        if (!source.IsOriented) return picture;
        picture.Materialize();
        picture.Apply(image => image.Autorot());
        return picture;
    }

    private static Image InMemory(Image frame, int width, int height, Interpolation interpolation)
    {
        var resized = Resampling.Resize(frame, width, height, interpolation);
        if (ReferenceEquals(resized, frame)) return frame.CopyMemory();
        using (resized) return resized.CopyMemory();
    }

    private static ConversionOutcome? Cut(Picture picture, Transform transform)
    {
        if (transform.Trim is not null && Trimming.Find(picture, transform) is { } left) Extract(picture, left);
        if (transform.Crop is not { } crop) return null;
        if (Geometry.CropRegion(transform, picture.Width, picture.Height) is not { } region)
        {
            return ConversionOutcome.Of(
                ConversionFailure.TransformImpossible,
                $"The crop lies outside the image, which is {picture.Width} × {picture.Height}.");
        }
        var gravity = transform.CropGravity ?? transform.Gravity;
        if (crop.X is null && gravity.Kind == GravityKind.Smart) Smart(picture, region.Width, region.Height);
        else Extract(picture, region);
        return null;
    }

    private static ConversionOutcome? Turn(
        Picture picture, Transform transform, Func<ScalePlan, ConversionOutcome?> check)
    {
        var turned = transform.Rotate is 90 or 270;
        var plan = turned
            ? Geometry.Scale(transform, picture.Height, picture.Width)
            : Geometry.Scale(transform, picture.Width, picture.Height);
        if (check(plan) is { } refusal) return refusal;
        RotateAndFlip(picture, transform);
        if ((plan.ScaledWidth, plan.ScaledHeight) != (picture.Width, picture.Height))
        {
            var (x, y) = ((float)plan.ScaledWidth / picture.Width, (float)plan.ScaledHeight / picture.Height);
            picture.FromSource *= Matrix3x2.CreateScale(x, y);
            picture.ApplyToFrames(image => Resampling.Resize(
                image, plan.ScaledWidth, plan.ScaledHeight, transform.Interpolation));
        }
        CropToBox(picture, transform, plan);
        return null;
    }

    private static void RotateAndFlip(Picture picture, Transform transform)
    {
        if (transform.Rotate == 0 && transform.Flip == Flip.None) return;
        picture.Materialize();
        picture.FromSource *= Turning(transform, picture.Width, picture.Height);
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

    // Returns the coordinate transform for rotating and then flipping an image of the given dimensions.
    private static Matrix3x2 Turning(Transform transform, int width, int height)
    {
        var turned = transform.Rotate switch
        {
            90 => new Matrix3x2(0, 1, -1, 0, height, 0),
            180 => new Matrix3x2(-1, 0, 0, -1, width, height),
            270 => new Matrix3x2(0, -1, 1, 0, 0, width),
            _ => Matrix3x2.Identity,
        };
        if (transform.Rotate is 90 or 270) (width, height) = (height, width);
        if (transform.Flip is Flip.Horizontal or Flip.Both) turned *= new Matrix3x2(-1, 0, 0, 1, width, 0);
        if (transform.Flip is Flip.Vertical or Flip.Both) turned *= new Matrix3x2(1, 0, 0, -1, 0, height);
        return turned;
    }

    private static void CropToBox(Picture picture, Transform transform, ScalePlan plan)
    {
        picture.Plan = plan;
        if ((plan.CropWidth, plan.CropHeight) == (picture.Width, picture.Height)) return;
        if (transform.Gravity.Kind == GravityKind.Smart)
        {
            Smart(picture, plan.CropWidth, plan.CropHeight);
            return;
        }
        var (x, y) = Geometry.Place(
            transform.Gravity, picture.Width, picture.Height, plan.CropWidth, plan.CropHeight, plan.Density);
        Extract(picture, new PixelRectangle(x, y, plan.CropWidth, plan.CropHeight));
    }

    private static void Smart(Picture picture, int width, int height)
    {
        picture.Materialize();
        if (picture.Frames == 1)
        {
            picture.Apply(image => image.Smartcrop(width, height, interesting: Enums.Interesting.Attention));
            picture.FromSource *= Matrix3x2.CreateTranslation(picture.Image.Xoffset, picture.Image.Yoffset);
            return;
        }
        using var first = picture.Image.ExtractArea(0, 0, picture.Width, picture.Height);
        using var cropped = first.Smartcrop(width, height, interesting: Enums.Interesting.Attention);
        Extract(picture, new PixelRectangle(-cropped.Xoffset, -cropped.Yoffset, width, height));
    }

    private static void Extract(Picture picture, PixelRectangle region)
    {
        picture.FromSource *= Matrix3x2.CreateTranslation(-region.X, -region.Y);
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
