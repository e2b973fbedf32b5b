using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.KernelProtocol;

/// <summary>
/// Which results of one source are made of one decode. Only those that need the same pixels of the decoder are, as
/// each has to be, byte for byte, what the transform gives when it is asked for alone
/// (docs/adr/2026-12-18-shared-decodes.md).
/// </summary>
public static class SharedDecode
{
    /// <summary>Results of one decode, at most: a kernel is held for all of them.</summary>
    public const int ResultsMax = 4;

    /// <summary>Pixels of the decode, at most: the kernel keeps them, 3 to 8 bytes each.</summary>
    public const long PixelsMax = 16_000_000;

    /// <summary>Pixels of each result, at most: the worker keeps all results until the last is made.</summary>
    public const long ResultPixelsMax = 4_000_000;

    /// <summary>The transforms that are made together with one of them.</summary>
    /// <param name="source">What the source claims to be.</param>
    /// <param name="transforms">Of one job; null where there is nothing left to make, or it cannot be read.</param>
    /// <param name="first">The number of the one that is to be made now; it is not null.</param>
    /// <returns>Numbers of later ones, ascending; none when it is best made alone.</returns>
    public static IReadOnlyList<int> With(ImageHeader source, IReadOnlyList<Transform?> transforms, int first)
    {
        if (Key(source, transforms[first]!) is not { } key) return [];
        var left = KernelFrames.TextBytesMax - transforms[first]!.ToString().Length;
        var with = new List<int>();
        for (var number = first + 1; number < transforms.Count && with.Count < ResultsMax - 1; number++)
        {
            if (transforms[number] is not { } other || Key(source, other) != key) continue;
            left -= other.ToString().Length + 1;
            if (left < 0) break;
            with.Add(number);
        }
        return with;
    }

    /// <returns>By what the decoder divides the sides; null when the pixels are not for others.</returns>
    private static int? Key(ImageHeader source, Transform transform)
    {
        // A WebP is scaled by its decoder, and a GIF or TIFF read by pages.
        var isFit = source is { Format: ImageFormat.Jpeg or ImageFormat.Png or ImageFormat.Avif, Frames: 1 }
            && transform is { Trim: null, Crop: null, Watermark: null, Format: not OutputFormat.Auto };
        if (!isFit) return null;

        // It may be stored on its side, which the probe does not say.
        var turned = source with { Width = source.Height, Height = source.Width };
        var (shrink, other) = (DecodeSize.Shrink(source, transform), DecodeSize.Shrink(turned, transform));
        var pixels = source.PixelsPerFrame / (Math.Min(shrink, other) * Math.Min(shrink, other));
        var result = Math.Max(ResultPixels(source, transform), ResultPixels(turned, transform));
        return pixels <= PixelsMax && result <= ResultPixelsMax ? shrink : null;
    }

    private static long ResultPixels(ImageHeader source, Transform transform) =>
        Geometry.ResultSize(transform, source.Width, source.Height).Pixels;
}
