using Millrace.Imaging.Transforms;

namespace Millrace.WebConsole.Playground;

/// <summary>Multiplies the lengths of a transform that are given in pixels of the result.</summary>
internal readonly record struct PixelScale(double Factor)
{
    private const decimal SigmaMin = 0.3m;
    private const int BlockMin = 2;

    public Transform ApplyToSize(Transform t) => t with
    {
        Width = Apply(t.Width),
        Height = Apply(t.Height),
        MinWidth = Apply(t.MinWidth),
        MinHeight = Apply(t.MinHeight),
        SideLimit = Apply(t.SideLimit),
    };

    public Transform ApplyToEffects(Transform t) => t with
    {
        Gravity = Apply(t.Gravity),
        ExtendGravity = t.ExtendGravity is { } position ? Apply(position) : null,
        Padding = new(Apply(t.Padding.Top), Apply(t.Padding.Right), Apply(t.Padding.Bottom), Apply(t.Padding.Left)),
        Blur = Apply(t.Blur),
        BlurFaces = Apply(t.BlurFaces),
        BlurAreas = t.BlurAreas is { } areas ? areas with { Sigma = Apply(areas.Sigma) } : null,
        ProgressiveBlur = t.ProgressiveBlur is { } fade ? fade with { Sigma = Apply(fade.Sigma) } : null,
        Pixelate = t.Pixelate == 0 ? 0 : Math.Max(BlockMin, Apply(t.Pixelate)),
        Watermark = Apply(t.Watermark),
    };

    private Watermark? Apply(Watermark? mark)
    {
        if (mark is null) return null;
        var scaled = mark with
        {
            Gravity = Apply(mark.Gravity),
            Margin = Apply(mark.Margin),
            Shadow = Apply(mark.Shadow),
            Size = mark.Size is { } size ? new(Apply(size.Width), Apply(size.Height)) : null,
            Tiles = mark.Tiles is { } gaps ? gaps with { X = Apply(gaps.X), Y = Apply(gaps.Y) } : null,
            Next = Apply(mark.Next),
        };
        var hasOwnSize = mark.ScalePercent == 0 && mark.Size.GetValueOrDefault() == default;
        if (!mark.IsText || !hasOwnSize) return scaled;
        var markup = WatermarkMarkup.Scale(mark.Source[Watermark.Text.Length..], Factor);
        return scaled with { Source = Watermark.Text + markup, Wrap = Apply(mark.Wrap) };
    }

    private Gravity Apply(Gravity gravity) =>
        gravity with { OffsetX = Apply(gravity.OffsetX), OffsetY = Apply(gravity.OffsetY) };

    private Extent Apply(Extent extent) => extent.IsShare ? extent : new(Apply(extent.Value));

    private decimal Apply(decimal sigma) =>
        sigma == 0 ? 0 : Math.Max(SigmaMin, decimal.Round(sigma * (decimal)Factor, 2));

    private int? Apply(int? side) => side is { } pixels ? Math.Clamp(Apply(pixels), 1, Transform.SideMax) : null;

    private int Apply(int length) => (int)Math.Round(length * Factor, MidpointRounding.AwayFromZero);
}
