using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Routes;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Conversions;

/// <summary>Decides whether a source image can stand in for a result that is larger.</summary>
public static class UnchangedSource
{
    /// <summary>Sets <see cref="Transform.OrSource"/> on a transform whose format the client did not choose.</summary>
    /// <param name="source">A header from <see cref="ContentHeuristics.Complete"/>.</param>
    /// <param name="allowsBaseline">Whether the source may replace a progressive result in any case.</param>
    public static Transform Allow(Transform transform, ImageHeader source, bool allowsBaseline = false) =>
        (source.Format.Info().IsUniversal || transform.Format == source.Format)
        && ChangesNothing(transform, source, allowsBaseline)
            ? transform with { OrSource = true }
            : transform;

    /// <summary>Returns whether the source image has the pixels of the result and an acceptable format.</summary>
    /// <param name="source">A header from <see cref="ContentHeuristics.Complete"/>.</param>
    public static bool IsAcceptable(Transform transform, ImageHeader source) =>
        ChangesNothing(transform, source, allowsBaseline: transform.OrSource)
        && (transform.OrSource || transform.Format.Explicit is null
            || (transform.Format == source.Format && transform.Progressive == source.Progressive));

    private static bool ChangesNothing(Transform transform, ImageHeader source, bool allowsBaseline)
    {
        var (width, height) = (source.Width, source.Height);
        var plan = Geometry.PlanScale(transform, width, height) with { Density = 1 };
        // These options have no effect on such a source at its own size.
        var rest = transform with { Fit = Fit.Inside, KeepsHdr = transform.KeepsHdr && source.Hdr != HdrKind.None };
        if (source.IsOpaque) rest = rest with { Background = null, Fill = null };
        return source.Shape is null && plan == new ScalePlan(width, height, width, height, width, height)
            && transform.GetMaxOutputFrames(source.Format) >= source.Frames
            && (source.Progressive || !transform.Progressive || allowsBaseline)
            && ConversionSteps.AllHave(StepTraits.KeepsSource, rest);
    }
}
