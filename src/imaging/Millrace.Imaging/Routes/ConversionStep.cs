using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Routes;

/// <summary>A row of <see cref="ConversionSteps"/>.</summary>
/// <param name="Name">What the step does.</param>
/// <param name="IsActive">Returns whether a transform uses the step.</param>
/// <param name="Traits">The shortcuts that remain correct when the step is active.</param>
public sealed record ConversionStep(string Name, Func<Transform, bool> IsActive, StepTraits Traits)
{
    /// <summary>Replaces <see cref="IsActive"/> once the size of the source image is known.</summary>
    public Func<ScalePlan, bool>? IsActiveInPlan { get; init; }

    /// <summary>
    /// Applies the step to the scaled image. Null if the step is part of scaling, of drawing the canvas or of encoding,
    /// each of which applies its steps in one pass.
    /// </summary>
    public Action<IStepTarget>? Apply { get; init; }

    /// <summary>The reason to report for a step without <see cref="StepTraits.ScalesPlanes"/>.</summary>
    public RouteReason Reason { get; init; } = RouteReason.Geometry;

    /// <summary>Whether the step is also applied to the gain map.</summary>
    public bool ChangesGainMap { get; init; }

    /// <summary>The memory that the step shares with others.</summary>
    public StepBuffers Buffers { get; init; }

    /// <summary>Returns the number of further images of the result's size that the step holds in memory.</summary>
    public Func<Transform, int>? CountLayers { get; init; }
}

/// <summary>
/// Each trait permits a shortcut, which is taken only if every active step has the trait. A missing trait therefore
/// cannot damage an image.
/// </summary>
[Flags]
public enum StepTraits
{
    None = 0,

    /// <summary>The image can be scaled as YCbCr planes. A step after scaling converts them if it needs RGB.</summary>
    ScalesPlanes = 1,

    /// <summary>The chroma can be subsampled while the image is scaled.</summary>
    SubsamplesEarly = 2,

    /// <summary>The step at most blends neighboring colors, so a GIF can keep its palette.</summary>
    KeepsPalette = 4,

    /// <summary>The step works on 16-bit samples, including PQ and HLG.</summary>
    KeepsDepth = 8,

    /// <summary>A gain map still describes the image after the step.</summary>
    KeepsGainMap = 16,

    /// <summary>The decoded pixels can be shared with other transforms.</summary>
    SharesDecode = 32,

    /// <summary>The source file can replace a result of the same dimensions.</summary>
    KeepsSource = 64,

    /// <summary>
    /// The step keeps the size, or <see cref="Geometry.GetResultSize"/> accounts for it. A limit on the size can then
    /// be checked before the image is decoded.
    /// </summary>
    KnowsSize = 128,

    /// <summary>
    /// A URL that asks for its source unprocessed may omit the step. A step that adds, hides or moves content must not
    /// have this trait, because the response would show what the URL is meant to hide or mark.
    /// </summary>
    Skippable = 256,
}

/// <summary>The copies of the result that a conversion holds in memory, in addition to the encoder's.</summary>
[Flags]
public enum StepBuffers
{
    None = 0,

    /// <summary>The image before it is placed on a canvas.</summary>
    Canvas = 1,

    /// <summary>The finished image, which is encoded more than once.</summary>
    Finished = 2,

    GainMap = 4,
}
