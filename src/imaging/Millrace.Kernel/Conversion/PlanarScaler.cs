using System.Numerics;
using Millrace.Imaging.Faces;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Routes;
using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Planes;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Encode;
using Millrace.Kernel.FastPath;
using Millrace.Kernel.Operations;
using Millrace.Kernel.Pixels;

namespace Millrace.Kernel.Conversion;

/// <summary>
/// Does what <see cref="Scaler"/> does for an image whose <see cref="Route.ScalesPlanes"/> is true. Orientation, crop,
/// rotation, flip and scaling are a single filter, which is applied to the YCbCr planes during decoding.
/// </summary>
internal static class PlanarScaler
{
    /// <summary>Decodes and scales the source image, and converts it to sRGB unless it keeps its profile.</summary>
    /// <param name="shared">The decode cache of the source image, or null for a single result.</param>
    /// <param name="isAllowed">Returns whether the result is within the limits.</param>
    /// <returns>The image, or the reason to leave it to libvips, which reports any error.</returns>
    public static (WorkingImage? Picture, RouteReason Reason) Scale(
        SourceFile file, DecodeCache? shared, Transform transform, RouteFacts facts, IReadOnlyList<FaceBox> faces,
        Func<IPlanarSource, ScalePlan, bool> isAllowed)
    {
        if (Route.Choose(transform, facts) is { ScalesPlanes: false } route) return (null, route.Scaling);
        var source = Open(file, facts.Source, shared);
        if (source is null || source.Size != facts.Source.GetOrientedSize(autoOrient: true))
            return (null, RouteReason.SourceFile);
        if (Geometry.GetCropRegion(transform, source.Size.Width, source.Size.Height) is not { } area)
            return (null, RouteReason.Geometry);
        var plan = DecodeSize.PlanUpright(transform, area.Width, area.Height).Plan;
        var turned = transform.Turn(area.Width, area.Height);
        var toScaled = Matrix3x2.CreateTranslation(-area.X, -area.Y)
            * Scaler.GetRotationMatrix(transform, area.Width, area.Height)
            * Matrix3x2.CreateScale((float)plan.ScaledWidth / turned.Width, (float)plan.ScaledHeight / turned.Height);
        var subject = FaceFraming.Place(
            transform.Gravity.Kind == GravityKind.Face ? faces : [],
            Matrix3x2.CreateScale(source.Size.Width, source.Size.Height) * toScaled,
            (plan.ScaledWidth, plan.ScaledHeight), (plan.CropWidth, plan.CropHeight),
            FacePlacement.InResult(transform));
        facts = facts with { KeepsProfile = Colors.KeepsColors(transform) && !source.Profile.IsEmpty };
        var framing = Frame(transform, facts, plan, area, subject);
        if (!isAllowed(source, plan)) return (null, RouteReason.Size);
        if (source.Resize(framing) is not { } planes) return (null, RouteReason.SourceFile);
        var picture = new WorkingImage(planes)
        {
            SourceSize = source.Size,
            FromSource = toScaled * Matrix3x2.CreateTranslation(-framing.Place.X, -framing.Place.Y),
            Faces = faces,
        };
        return (Finish(picture, file.Bytes, source, transform, facts, plan), RouteReason.None);
    }

    // Returns null if the decoder does not support the file.
    private static IPlanarSource? Open(SourceFile file, ImageHeader header, DecodeCache? shared)
    {
        var bytes = file.Bytes;
        return header.Format switch
        {
            ImageFormat.Jpeg => JpegSource.Open(bytes, header, shared),
            ImageFormat.Png => PngSource.Open(bytes, header, file.Pixels),
            ImageFormat.Tiff => TiffSource.Open(bytes, header),
            ImageFormat.Webp => WebpSource.Open(bytes, header),
            _ => ExternalCodecs.CanRead(header.Format) ? HeifSource.Open(bytes, header) : null,
        };
    }

    private static WorkingImage Finish(
        WorkingImage picture, byte[] bytes, IPlanarSource source, Transform transform, RouteFacts facts, ScalePlan plan)
    {
        try
        {
            if (transform.Metadata == MetadataPolicy.Copyright) picture.Notices = source.ReadNotices();
            if (facts.KeepsProfile) picture.ApplyToHeader(image => Colors.WithProfile(image, source.Profile.ToArray()));
            else Colors.ToSrgb(picture, source.Profile);
            Scaler.CropToBox(picture, transform, plan);
            // A result with a profile also declares the resolution. The encoder removes what the policy excludes.
            if (facts.KeepsProfile || transform.Metadata == MetadataPolicy.Keep)
                picture.ApplyToHeader(image => SourceMetadata.CopyFromJpeg(image, bytes));
            if (!Route.Choose(transform, facts).EncodesPlanes || !transform.OrFormats.IsEmpty) picture.LeavePlanes();
            return picture;
        }
        catch
        {
            picture.Dispose();
            throw;
        }
    }

    // A smart crop needs the whole scaled image, whereas the position of faces is known in advance.
    private static Framing Frame(
        Transform transform, RouteFacts facts, ScalePlan plan, PixelRectangle area, (int X, int Y)? subject)
    {
        var isSmart = transform.Gravity.IsDetected && subject is null
            && (plan.CropWidth, plan.CropHeight) != (plan.ScaledWidth, plan.ScaledHeight);
        var sampling = !isSmart && ConversionSteps.AllHave(StepTraits.SubsamplesEarly, transform, plan)
            && Route.Choose(transform, facts).EncodesPlanes
            ? PlanarEncoder.GetSampling(Encoder.ForContent(transform, facts), facts)
            : 1;
        if (isSmart) plan = plan with { CropWidth = plan.ScaledWidth, CropHeight = plan.ScaledHeight };
        var place = subject ?? Geometry.GetPosition(
            transform.Gravity, plan.ScaledWidth, plan.ScaledHeight, plan.CropWidth, plan.CropHeight, plan.Density,
            transform.Centering);
        return new(plan, place, sampling) { Crop = area, Rotate = transform.Rotate, Flip = transform.Flip };
    }
}
