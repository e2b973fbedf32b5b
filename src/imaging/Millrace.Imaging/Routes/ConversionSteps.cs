using Millrace.Imaging.Formats.Video;
using Millrace.Imaging.Transforms;
using static Millrace.Imaging.Routes.StepTraits;

namespace Millrace.Imaging.Routes;

/// <summary>
/// The steps of a conversion, in their order. Every property of <see cref="Transform"/> activates at least one step,
/// and every shortcut looks up here whether the active steps permit it.
/// </summary>
public static class ConversionSteps
{
    // A step that paints on the scaled image.
    private const StepTraits Painting = ScalesPlanes | KeepsGainMap | SharesDecode | KnowsSize;

    // A step that selects, moves or stores pixels. Its row must say whether the size of the result is known.
    private const StepTraits Copying = (Painting & ~KnowsSize) | SubsamplesEarly | KeepsPalette | KeepsDepth;

    // A step that changes how the whole image looks, without hiding or marking any of it.
    private const StepTraits Styling = Painting | Skippable;

    // A step that changes only which page is shown, or how the image is scaled or stored.
    private const StepTraits Presenting = Copying | KnowsSize | Skippable;

    // A step that leaves the image as it is, unless the dimensions or the number of frames change.
    private const StepTraits Neutral = Presenting | KeepsSource;

    private static readonly ConversionStep[] Table =
    [
        // Decoding and scaling
        new("accept damage", t => t.KeepsDamaged, Neutral),
        new("select frames", t => t.FramesMax is not null || t.Still != VideoStill.Default, Neutral),
        new("select a page", t => t is not { Page: 0, Thumbnail: false }, Presenting & ~ScalesPlanes)
        {
            Reason = RouteReason.Animation,
        },
        new("join pages", t => t.Pages != 1, Presenting & ~(ScalesPlanes | KnowsSize))
        {
            Reason = RouteReason.Animation,
        },
        new("ignore the orientation", t => !t.AutoOrient, Neutral & ~ScalesPlanes),
        new("trim", t => t is not { Trim: null, TrimColor: null, TrimEqual: Axes.None, TrimAnimations: true }
            || t is not { TrimMargin: 0, TrimDenoise: false },
            SubsamplesEarly | KeepsPalette | KeepsGainMap | Skippable),
        new("find the subject", t => t is { Crop.X: null } && (t.CropGravity ?? t.Gravity).IsDetected,
            (Copying | KnowsSize) & ~ScalesPlanes),
        new("crop", t => t.Crop is not null, (Copying | KnowsSize) & ~SharesDecode),
        new("place the crop", t => t is not { CropRatio: null, CropGravity: null }, Presenting & ~SharesDecode),
        new("crop to the faces", t => t.FaceCrop != 0, Copying & ~SharesDecode),
        new("position the faces", t => t.FacePosition is not null, Presenting & ~SharesDecode),
        new("rotate and flip", t => t is not { Rotate: 0, Flip: Flip.None }, Copying | KnowsSize),
        new("zoom", t => t is not { Zoom: null, FaceZoom: 0 }, Presenting),
        new("select a filter", t => t.Interpolation != Interpolation.Lanczos3, Presenting & ~ScalesPlanes),
        new("scale", t => t is not { Width: null, Height: null, Fit: Fit.Inside, Density: 1, Enlarge: false }
            or not { MinWidth: null, MinHeight: null, SideLimit: null }, Neutral),
        new("tilt", t => t.Tilt != 0, SubsamplesEarly | SharesDecode | KnowsSize) { Buffers = StepBuffers.Canvas },
        new("crop to the target size", t => t.Gravity != Gravity.Center || t.Centering != Centering.Exact, Neutral),
        new("keep the profile", t => t.Color == ColorPolicy.Keep, Presenting & ~ScalesPlanes)
        {
            Apply = x => x.ConvertRequestedColors(),
            Reason = RouteReason.Metadata,
        },
        new("keep the depth", t => t.KeepsDepth, Presenting & ~ScalesPlanes) { Reason = RouteReason.Metadata },
        new("keep HDR", t => t.KeepsHdr, Presenting) { Buffers = StepBuffers.GainMap },

        // Filters
        new("grayscale", t => t.Grayscale, Styling & ~KeepsGainMap) { Apply = x => x.ConvertToGray() },
        new("blur areas", t => t.BlurAreas is not null, Painting) { Apply = x => x.BlurAreas(), ChangesGainMap = true },
        new("blur faces", t => t.BlurFaces > 0, Painting) { Apply = x => x.BlurFaces(), ChangesGainMap = true },
        new("blur", t => t.Blur > 0, Painting) { Apply = x => x.Blur(), ChangesGainMap = true },
        new("progressive blur", t => t.ProgressiveBlur is not null, Painting)
        {
            Apply = x => x.BlurProgressively(),
            ChangesGainMap = true,
        },
        new("sharpen", t => t.Sharpen > 0, Styling | SubsamplesEarly) { Apply = x => x.Sharpen() },
        new("unsharp mask", t => t.Unsharp is not null, Styling) { Apply = x => x.ApplyUnsharpMask() },
        new("adjust tones", t => t.Tones is not null, Styling & ~KeepsGainMap) { Apply = x => x.AdjustTones() },
        // The pass that adjusts the tones ends with these overlays.
        new("cover with a color", t => t.Tones is { Colorize: not null } or { Gradient: not null },
            Painting & ~KeepsGainMap),
        new("pixelate", t => t.Pixelate > 0, Painting) { Apply = x => x.Pixelate(), ChangesGainMap = true },

        // The canvas. Planes are opaque, so a background shows on them only in a border or in the corners.
        new("background", t => t is not { Background: null, Fill: null }, Styling | SubsamplesEarly),
        new("fill from the image", t => t is { Fill.Kind: not FillKind.Color }, Styling | SubsamplesEarly)
        {
            Buffers = StepBuffers.Canvas,
        },
        new("extend and pad", t => TransformPlacement.Extends(t) || t.ExtendGravity is not null || t.Padding != default,
            Styling)
        {
            IsActiveInPlan = plan =>
                (plan.CanvasWidth, plan.CanvasHeight) != (plan.CropWidth, plan.CropHeight) || plan.Padding != default,
        },
        new("round the corners", t => t.Corners is not null, Painting) { Buffers = StepBuffers.Canvas },
        // Without any of these, a format that has no transparency still needs a background.
        new("draw the canvas", _ => true, Neutral) { Apply = x => x.DrawCanvas(), ChangesGainMap = true },
        new("watermarks", t => t.Watermark is not null, (Painting | SubsamplesEarly) & ~SharesDecode)
        {
            Apply = x => x.DrawWatermarks(),
            // A watermark that can cover the whole image is composited onto a copy.
            CountLayers = t => 2 * t.GetWatermarks()
                .Count(mark => mark is not { Tiles: null, Size: null, Repeat: Axes.None, Next: null }),
        },

        // Encoding
        new("keep the notices", t => t.Metadata == MetadataPolicy.Copyright, Neutral),
        new("keep all metadata", t => t.Metadata == MetadataPolicy.Keep, Presenting & ~ScalesPlanes)
        {
            Reason = RouteReason.Metadata,
        },
        new("reduce to a palette", t => t is { Colors: not null } or { Palette: PaletteUse.Always },
            Presenting & ~KeepsDepth),
        new("keep the palette", t => t.Palette == PaletteUse.Source, Neutral),
        new("set encoder options", t => t is not { Lossless: false, NearLossless: false, Jpeg: null, Dpi: null }
            or not { Subsampling: Subsampling.Auto, Palette: PaletteUse.Auto or PaletteUse.Source },
            Presenting),
        new("encode", t => t is not { Quality: null, Effort: null, Progressive: false }
            || t.Format != OutputFormat.Source, Neutral),
        new("limit the bytes", t => t.BytesMax is not null, Neutral) { Buffers = StepBuffers.Finished },
        // A high quality disables subsampling.
        new("search the quality", t => t.AutoQuality is not null, Neutral & ~(SubsamplesEarly | KeepsDepth))
        {
            Buffers = StepBuffers.Finished,
        },
        new("try other formats", t => !t.OrFormats.IsEmpty, Neutral & ~(SubsamplesEarly | KeepsDepth | KeepsGainMap))
        {
            Buffers = StepBuffers.Finished,
        },
        new("try the source", t => t.OrSource, Neutral),
    ];

    /// <summary>Returns the steps that a transform uses, in their order.</summary>
    public static IEnumerable<ConversionStep> GetActive(Transform transform) =>
        Table.Where(step => step.IsActive(transform));

    /// <summary>Returns whether every active step has a trait.</summary>
    public static bool AllHave(StepTraits trait, Transform transform, ScalePlan? plan = null) =>
        FindWithout(trait, transform, plan) is null;

    /// <summary>Returns the first active step that lacks a trait, or null.</summary>
    public static ConversionStep? FindWithout(StepTraits trait, Transform transform, ScalePlan? plan = null) =>
        Array.Find(Table, step => (step.Traits & trait) != trait
            && (plan is not null && step.IsActiveInPlan is { } isActive ? isActive(plan) : step.IsActive(transform)));

    /// <summary>Returns the number of images of the result's size that the steps hold in memory.</summary>
    public static int CountCopies(Transform transform)
    {
        var (buffers, layers) = (StepBuffers.None, 0);
        foreach (var step in GetActive(transform))
        {
            buffers |= step.Buffers;
            layers += step.CountLayers?.Invoke(transform) ?? 0;
        }
        return int.PopCount((int)buffers) + layers;
    }
}
