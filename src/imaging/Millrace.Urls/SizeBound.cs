using Millrace.Imaging.Formats;
using Millrace.Imaging.Routes;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls;

/// <summary>
/// Limits the result of a URL whose size is on a mount's list. A narrow crop that is scaled to an allowed width could
/// otherwise have any height.
/// </summary>
/// <param name="Size">The requested size.</param>
public sealed record SizeBound(RequestedSize Size)
{
    // Enough for a portrait crop or a quarter turn of a 16:9 photo.
    private const int Tolerance = 2;

    /// <summary>Returns whether only a kernel can find the size of the result.</summary>
    public static bool NeedsKernel(Transform transform) => !ConversionSteps.AllHave(StepTraits.KnowsSize, transform);

    /// <summary>Makes the kernel scale down a result that cannot be checked in advance.</summary>
    internal Transform Apply(Transform transform, ImageHeader source) => NeedsKernel(transform)
        ? transform with { SideLimit = Math.Min(transform.SideLimit ?? int.MaxValue, GetSideMax(transform, source)) }
        : transform;

    /// <summary>Returns an error if the result would be too large.</summary>
    internal ImageUrlError? Check(Transform transform, ImageHeader source)
    {
        if (NeedsKernel(transform)) return null;
        var (width, height) = GetSourceSize(transform, source);
        var (result, sideMax) = (Geometry.GetResultSize(transform, width, height), GetSideMax(transform, source));
        return Math.Max(result.Width, result.Height) > sideMax
            ? new("size", $"{result.Width}x{result.Height}", $"options that give at most {sideMax} pixels per side")
            : null;
    }

    // The limit follows from the longer side of the whole source, scaled to cover the requested size.
    private int GetSideMax(Transform transform, ImageHeader source)
    {
        var (width, height) = GetSourceSize(transform, source);
        var scale = Size == default ? 1 : Math.Max((double)Size.Width / width, (double)Size.Height / height);
        return (int)Math.Min(Math.Round(Tolerance * scale * Math.Max(width, height)), Transform.SideMax);
    }

    private static (int Width, int Height) GetSourceSize(Transform transform, ImageHeader source)
    {
        var (width, height) = source.GetOrientedSize(transform.AutoOrient);
        return (Math.Max(1, width), Math.Max(1, height));
    }
}
