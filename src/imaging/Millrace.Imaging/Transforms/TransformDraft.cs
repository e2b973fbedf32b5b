using System.Collections.Immutable;

namespace Millrace.Imaging.Transforms;

/// <summary>
/// The parameter values collected while parsing a transform, before dpr is applied and the transform is normalized.
/// </summary>
internal sealed record TransformDraft
{
    public static TransformDraft Empty { get; } = new();

    /// <summary>
    /// The transform, with lengths as written in the request. The watermarks are stored separately in
    /// <see cref="Watermarks"/>, because their options can precede their sources.
    /// </summary>
    public Transform Transform { get; init; } = Transform.None;

    /// <summary>The device pixel ratio from the request.</summary>
    public decimal Dpr { get; init; } = 1;

    /// <summary>Whether the request contains <c>fit=scale-down</c>.</summary>
    public bool ScaleDown { get; init; }

    /// <summary>Whether the request contains <c>animation=first</c>.</summary>
    public bool FirstFrame { get; init; }

    /// <summary>The options of each watermark. The source is empty if the request does not set it.</summary>
    public ImmutableArray<Watermark> Watermarks { get; init; } =
        [.. Enumerable.Repeat(new Watermark(""), Watermark.CountMax)];

    /// <summary>The first watermark, which the parameters and the conflict rules refer to.</summary>
    public Watermark Watermark => Watermarks[0];

    public bool HasWidthOrHeight => Transform.Width is not null || Transform.Height is not null;

    public bool HasWidthAndHeight => Transform.Width is not null && Transform.Height is not null;

    /// <summary>Returns the draft with its lengths converted to device pixels.</summary>
    public TransformDraft ApplyDpr() => Dpr == 1 ? this : this with
    {
        Transform = Transform with
        {
            Width = Transform.Width is { } width ? ToDevicePixels(width) : null,
            Height = Transform.Height is { } height ? ToDevicePixels(height) : null,
            MinWidth = Transform.MinWidth is { } minWidth ? ToDevicePixels(minWidth) : null,
            MinHeight = Transform.MinHeight is { } minHeight ? ToDevicePixels(minHeight) : null,
            Padding = ToDevicePixels(Transform.Padding),
            Corners = Transform.Corners is { } corners
                ? corners with { X = ToDevicePixels(corners.X), Y = ToDevicePixels(corners.Y) }
                : null,
            Gravity = ToDevicePixels(Transform.Gravity),
            // Crop offsets are in source pixels, so dpr does not apply to them.
            CropGravity = Transform.CropGravity ?? Transform.Gravity,
            ExtendGravity = Transform.ExtendGravity is { } gravity ? ToDevicePixels(gravity) : null,
        },
        Watermarks = [.. Watermarks.Select(ToDevicePixels)],
    };

    /// <summary>Exchanges the first watermark with another.</summary>
    public TransformDraft SwapWatermark(int index) =>
        this with { Watermarks = Watermarks.SetItem(0, Watermarks[index]).SetItem(index, Watermark) };

    /// <summary>Builds the canonical transform. The draft must have no conflicting parameters.</summary>
    public Transform ToTransform()
    {
        var folded = ApplyDpr();
        var transform = folded.Transform with { FramesMax = FirstFrame ? 1 : Transform.FramesMax };
        return CanonicalTransform.Normalize(
            transform.WithWatermarks(folded.Watermarks.Where(mark => mark.Source != "")));
    }

    private Watermark ToDevicePixels(Watermark mark) => mark with
    {
        Margin = ToDevicePixels(mark.Margin),
        Gravity = ToDevicePixels(mark.Gravity),
        Size = mark.Size is { } size
            ? new WatermarkSize(ToDevicePixels(size.Width), ToDevicePixels(size.Height))
            : null,
        Tiles = mark.Tiles is { } gaps ? gaps with { X = ToDevicePixels(gaps.X), Y = ToDevicePixels(gaps.Y) } : null,
    };

    private Gravity ToDevicePixels(Gravity gravity) =>
        gravity with { OffsetX = ToDevicePixels(gravity.OffsetX), OffsetY = ToDevicePixels(gravity.OffsetY) };

    private Extent ToDevicePixels(Extent extent) => extent.IsShare ? extent : new Extent(ToDevicePixels(extent.Value));

    private Padding ToDevicePixels(Padding p) =>
        new(ToDevicePixels(p.Top), ToDevicePixels(p.Right), ToDevicePixels(p.Bottom), ToDevicePixels(p.Left));

    private int ToDevicePixels(int length) => (int)decimal.Round(length * Dpr, MidpointRounding.AwayFromZero);
}
