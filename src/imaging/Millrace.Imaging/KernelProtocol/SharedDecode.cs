using Millrace.Imaging.Faces;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Routes;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.KernelProtocol;

/// <summary>
/// Decides which transforms of a source image can share one decode. Transforms are grouped only if they need identical
/// decoder output, because each result must be byte-identical to the result of a separate request. Transforms that
/// need faces are grouped at any size, because they share the search, which costs more than a decode.
/// </summary>
public static class SharedDecode
{
    /// <summary>
    /// The maximum number of transforms that share one decode. The kernel accepts no other work until all of them are
    /// complete.
    /// </summary>
    public const int ResultsMax = 4;

    /// <summary>The maximum number of decoded pixels. The kernel holds them in memory at 3 to 8 bytes each.</summary>
    public const long PixelsMax = 16_000_000;

    /// <summary>
    /// The maximum number of pixels per result. The worker buffers all results until the last is complete.
    /// </summary>
    public const long ResultPixelsMax = 4_000_000;

    /// <summary>Finds the later transforms that can share a decode with a given transform.</summary>
    /// <param name="transforms">The transforms of a job. Completed or invalid transforms are null.</param>
    /// <param name="first">The index of the transform to run next, which must not be null.</param>
    /// <returns>The indices in ascending order. Empty if the transform should run alone.</returns>
    public static IReadOnlyList<int> FindCompatible(ImageHeader source, IReadOnlyList<Transform?> transforms, int first)
    {
        if (GetSharingKey(source, transforms[first]!) is not { } key) return [];
        var left = KernelFrames.TextBytesMax - transforms[first]!.ToString().Length;
        var with = new List<int>();
        for (var number = first + 1; number < transforms.Count && with.Count < ResultsMax - 1; number++)
        {
            if (transforms[number] is not { } other || GetSharingKey(source, other) != key) continue;
            left -= other.ToString().Length + 1;
            if (left < 0) break;
            with.Add(number);
        }
        return with;
    }

    /// <summary>Returns a key that is equal for transforms that can share decoded pixels.</summary>
    /// <returns>The decoder's shrink factor, 0 for a search for faces, or null if nothing can be shared.</returns>
    private static int? GetSharingKey(ImageHeader source, Transform transform)
    {
        // WebP is excluded because its decoder scales to the output size. GIF and TIFF are loaded by page.
        var isFit = source is { Format: ImageFormat.Jpeg or ImageFormat.Png or ImageFormat.Avif, Frames: 1 }
            && !transform.Format.IsAuto && ConversionSteps.AllHave(StepTraits.SharesDecode, transform);
        if (!isFit) return null;

        // The header probe does not report the Exif orientation, so also check with the width and height swapped.
        var turned = source with { Width = source.Height, Height = source.Width };
        var (shrink, other) =
            (DecodeSize.GetShrinkFactor(source, transform), DecodeSize.GetShrinkFactor(turned, transform));
        var pixels = source.PixelsPerFrame / (Math.Min(shrink, other) * Math.Min(shrink, other));
        var result = Math.Max(GetOutputPixelCount(source, transform), GetOutputPixelCount(turned, transform));
        if (pixels > PixelsMax || result > ResultPixelsMax) return null;
        return NeedsFaces(transform) ? 0 : shrink;
    }

    private static bool NeedsFaces(Transform transform) => transform.BlurFaces > 0 || FaceFraming.IsNeeded(transform);

    private static long GetOutputPixelCount(ImageHeader source, Transform transform) =>
        Geometry.GetResultSize(transform, source.Width, source.Height).Pixels;
}
