using Millrace.Imaging.Conversions;
using Millrace.Imaging.Faces;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Faces;
using Millrace.Kernel.Pixels;

namespace Millrace.Kernel.Conversion;

/// <summary>
/// Finds the faces that a request needs in a preview of the whole source image. The preview does not depend on the
/// requested size, so all sizes get the same faces.
/// </summary>
internal static class FaceSearch
{
    /// <summary>Returns the faces that a transform crops around or blurs, in fractions of the oriented image.</summary>
    /// <exception cref="ImageDecodeException">Faces must be blurred, but that is impossible.</exception>
    public static IReadOnlyList<FaceBox> Find(Transform transform, SourceScaler source)
    {
        if (transform.BlurFaces == 0)
        {
            return FaceFraming.IsNeeded(transform) && FaceNetwork.IsInstalled
                ? Search(transform, source.Header, DetectionEffort.Subjects, source.CreatePreview, source.Cache)
                : [];
        }
        return source.GetFacts(transform).Frames == 1
            ? FindAll(transform, source.Header, source.CreatePreview, source.Cache)
            : throw new ImageDecodeException(
                ConversionFailure.TransformImpossible,
                "Faces cannot be blurred in an animation. Request only the first frame, or a still image format.");
    }

    /// <summary>Returns all faces, including small ones.</summary>
    /// <exception cref="ImageDecodeException">The model is missing.</exception>
    public static IReadOnlyList<FaceBox> FindAll(
        Transform transform, ImageHeader source, Func<Transform, WorkingImage> decode, DecodeCache? cache = null) =>
        FaceNetwork.IsInstalled
            ? Search(transform, source, DetectionEffort.Everyone, decode, cache)
            : throw new ImageDecodeException(
                ConversionFailure.TransformImpossible,
                $"Face detection is not available on this server. The operator must {KernelBuild.FaceModelAdvice}.");

    public static ImageWarnings GetWarnings(Transform transform) =>
        FaceFraming.IsNeeded(transform) && !FaceNetwork.IsInstalled ? ImageWarnings.FaceModel : ImageWarnings.None;

    private static List<FaceBox> Search(
        Transform transform, ImageHeader source, DetectionEffort effort, Func<Transform, WorkingImage> decode,
        DecodeCache? cache)
    {
        // A request that ignores the Exif orientation refers to the stored pixels, in which faces are not upright.
        var upright = transform.AutoOrient || source.Shape is not { } shape
            ? Transform.None with { AutoOrient = transform.AutoOrient }
            : Orientations.ToTransform(shape.Orientation);
        var faces = Detect(upright);
        // A rotation may be what makes the image upright.
        var turned = Transform.None with { AutoOrient = transform.AutoOrient, Rotate = transform.Rotate };
        if (transform.Rotate == 0 || turned == upright) return faces;
        List<FaceBox>[] views = [faces, Detect(turned)];
        // The wrong orientation has false faces, which would move a crop but are harmless to blur.
        return effort == DetectionEffort.Everyone
            ? FaceDetector.Merge(views.SelectMany(found => found))
            : views.MaxBy(found => found.FirstOrDefault().Confidence)!;

        List<FaceBox> Detect(Transform view)
        {
            var reduction = view.WithSourceOf(transform) with
            {
                Width = effort.Sides[^1],
                Height = effort.Sides[^1],
                Enlarge = source.Format.IsVector(),
                Format = ImageFormat.Jpeg,
            };
            // The size of the preview identifies the effort.
            if (cache?.Faces.GetValueOrDefault(reduction) is { } known) return known;
            using var preview = decode(reduction);
            var found = FaceDetector.Detect(preview, effort);
            cache?.Faces.Add(reduction, found);
            return found;
        }
    }

    private static Transform WithSourceOf(this Transform view, Transform transform) =>
        view with { Page = transform.Page, Pages = transform.Pages, Thumbnail = transform.Thumbnail };
}
