namespace Millrace.Imaging.Transforms;

/// <summary>A transform while its parameters are being read: what was written, before dpr and normal form.</summary>
internal sealed record TransformDraft
{
    public static TransformDraft Empty { get; } = new();

    /// <summary>Holds lengths as written, and never a watermark: that is beside it until it has a source.</summary>
    public Transform Transform { get; init; } = Transform.None;

    /// <summary>Device pixels in a pixel as written.</summary>
    public decimal Dpr { get; init; } = 1;

    /// <summary>Whether fit was written as scale-down.</summary>
    public bool ScaleDown { get; init; }

    /// <summary>Whether animation=first was written.</summary>
    public bool FirstFrame { get; init; }

    /// <summary>Source empty: none was written.</summary>
    public Watermark Watermark { get; init; } = new("");

    public bool HasBox => Transform.Width is not null || Transform.Height is not null;

    public bool HasWholeBox => Transform.Width is not null && Transform.Height is not null;

    /// <summary>The draft with its lengths in device pixels.</summary>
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
            // The crop is one of the source, which has no device pixels.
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

    /// <summary>The transform in its normal form; the draft is free of contradictions.</summary>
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
