namespace Millrace.Imaging.Transforms;

/// <summary>
/// The parameter values collected while parsing a transform, before dpr is applied and the transform is normalized.
/// </summary>
internal sealed record TransformDraft
{
    public static TransformDraft Empty { get; } = new();

    /// <summary>
    /// The transform, with lengths as written in the request. The watermark is stored separately in
    /// <see cref="Watermark"/>, because its options can precede its source.
    /// </summary>
    public Transform Transform { get; init; } = Transform.None;

    /// <summary>The device pixel ratio from the request.</summary>
    public decimal Dpr { get; init; } = 1;

    /// <summary>Whether the request contains <c>fit=scale-down</c>.</summary>
    public bool ScaleDown { get; init; }

    /// <summary>Whether the request contains <c>animation=first</c>.</summary>
    public bool FirstFrame { get; init; }

    /// <summary>The watermark options. The source is empty if the request has no <c>watermark</c> parameter.</summary>
    public Watermark Watermark { get; init; } = new("");

    public bool HasBox => Transform.Width is not null || Transform.Height is not null;

    public bool HasWholeBox => Transform.Width is not null && Transform.Height is not null;

    /// <summary>Returns the draft with its lengths converted to device pixels.</summary>
    public TransformDraft Folded() => Dpr == 1 ? this : this with
    {
        Transform = Transform with
        {
            Width = Transform.Width is { } width ? Device(width) : null,
            Height = Transform.Height is { } height ? Device(height) : null,
            MinWidth = Transform.MinWidth is { } minWidth ? Device(minWidth) : null,
            MinHeight = Transform.MinHeight is { } minHeight ? Device(minHeight) : null,
            Padding = Device(Transform.Padding),
            Gravity = Device(Transform.Gravity),
            // Crop offsets are in source pixels, so dpr does not apply to them.
            CropGravity = Transform.CropGravity ?? Transform.Gravity,
            ExtendGravity = Transform.ExtendGravity is { } gravity ? Device(gravity) : null,
        },
        Watermark = Watermark with
        {
            Margin = Device(Watermark.Margin),
            Gravity = Device(Watermark.Gravity),
            Size = Watermark.Size is { } size ? new MarkSize(Device(size.Width), Device(size.Height)) : null,
            Tiles = Watermark.Tiles is { } gaps ? new MarkGaps(Device(gaps.X), Device(gaps.Y)) : null,
        },
    };

    /// <summary>Builds the canonical transform. The draft must have no conflicting parameters.</summary>
    public Transform ToTransform()
    {
        var folded = Folded();
        return CanonicalTransform.Of(folded.Transform with
        {
            FramesMax = FirstFrame ? 1 : Transform.FramesMax,
            Watermark = Watermark.Source.Length > 0 ? folded.Watermark : null,
        });
    }

    private Gravity Device(Gravity gravity) =>
        gravity with { OffsetX = Device(gravity.OffsetX), OffsetY = Device(gravity.OffsetY) };

    private Extent Device(Extent extent) => extent.IsShare ? extent : new Extent(Device(extent.Value));

    private Padding Device(Padding p) => new(Device(p.Top), Device(p.Right), Device(p.Bottom), Device(p.Left));

    private int Device(int length) => (int)decimal.Round(length * Dpr, MidpointRounding.AwayFromZero);
}
