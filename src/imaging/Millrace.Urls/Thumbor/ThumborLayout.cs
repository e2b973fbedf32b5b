using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Thumbor;

internal enum ThumborFit
{
    /// <summary>Crops the image to the aspect ratio of the box, and resizes it to the box.</summary>
    Crop,

    /// <summary>Resizes the image to the box without cropping.</summary>
    Stretch,

    /// <summary><c>fit-in</c>: the largest size inside the box, without enlarging.</summary>
    Inside,

    /// <summary><c>full-fit-in</c>: the smallest size that covers the box.</summary>
    Outside,
}

/// <summary>A rectangle in source pixels. The right and bottom edges are exclusive.</summary>
/// <remarks>In a manual crop, values below 1 and a right or bottom edge of 1.0 can be fractions of the image.</remarks>
internal readonly record struct ThumborBox(decimal Left, decimal Top, decimal Right, decimal Bottom)
{
    /// <summary>Whether a focal box is given in fractions of the image, as imagor allows.</summary>
    internal bool HasFractions =>
        Math.Max(Right, Bottom) <= 1 && (Left % 1) + (Top % 1) + (Right % 1) + (Bottom % 1) > 0;
}

/// <summary>The boxes of the <c>focal</c> filters.</summary>
internal sealed record FocalBoxes(IReadOnlyList<ThumborBox> Boxes)
{
    public static FocalBoxes None { get; } = new([]);

    public override string ToString() => string.Join(", ", Boxes);
}

/// <summary>The options of a thumbor URL that determine the geometry.</summary>
internal sealed record ThumborLayout : ISourceLayout
{
    /// <summary>The value of <see cref="Width"/> or <see cref="Height"/> for <c>orig</c>.</summary>
    public const int Original = -1;

    // From this reduction, decoding a JPEG at a smaller size is several times faster than cropping it first.
    private const int ShrinkMin = 2;

    public ThumborBox? Crop { get; init; }

    /// <summary>Whether <see cref="Crop"/> is given in fractions of the image size.</summary>
    public bool IsCropRelative { get; init; }

    /// <summary>The requested width, 0 to derive it from the height, or <see cref="Original"/>.</summary>
    public int Width { get; init; }

    public int Height { get; init; }

    public ThumborFit Mode { get; init; }

    /// <summary>Whether the box is turned to match the orientation of the image.</summary>
    public bool IsAdaptive { get; init; }

    /// <summary>The horizontal alignment in halves of the width: 0 is left, 1 is center and 2 is right.</summary>
    public int AlignX { get; init; } = 1;

    public int AlignY { get; init; } = 1;

    public bool IsSmart { get; init; }

    public FocalBoxes Focals { get; init; } = FocalBoxes.None;

    public bool FlipsHorizontally { get; init; }

    public bool FlipsVertically { get; init; }

    /// <summary>The <c>no_upscale</c> filter.</summary>
    public bool LimitsToSource { get; init; }

    /// <summary>The <c>upscale</c> filter.</summary>
    public bool Upscales { get; init; }

    /// <summary>The <c>fill</c> filter, which extends the canvas to the box.</summary>
    public bool Fills { get; init; }

    public CanvasFill? Fill { get; init; }

    public Padding Padding { get; init; }
    public decimal Proportion { get; init; } = 1;

    /// <summary>The clockwise rotation after resizing, in degrees.</summary>
    public int Rotate { get; init; }

    private bool IsTurned => Rotate is 90 or 270;

    /// <summary>Returns whether <see cref="Approximate"/> implements every option of this layout.</summary>
    public bool CanApproximate() => Width != Original && Height != Original && Focals.Boxes.Count == 0
        && this is { Crop: null, IsAdaptive: false, Proportion: 1 };

    /// <summary>
    /// Sets the geometry without knowing the source's dimensions, which trimming changes. Sizes can differ from
    /// thumbor's by one pixel.
    /// </summary>
    public Transform Approximate(Transform transform)
    {
        var (width, height) = IsTurned ? (Height, Width) : (Width, Height);
        var (fit, enlarge) = Mode switch
        {
            ThumborFit.Crop => (Fit.Cover, !LimitsToSource),
            ThumborFit.Stretch => (Fit.Fill, !LimitsToSource),
            ThumborFit.Outside => (Fit.Outside, !LimitsToSource),
            _ => (Fills ? Fit.Contain : Fit.Inside, Upscales),
        };
        return SourceLayouts.FlipThenRotate(transform, FlipsHorizontally, FlipsVertically, Rotate) with
        {
            Width = width > 0 ? width : null,
            Height = height > 0 ? height : null,
            Fit = fit,
            Enlarge = enlarge,
            Gravity = GetGravity(),
            ExtendGravity = Gravity.Center,
            Padding = Turn(Padding),
            Fill = Fill,
        };
    }

    public Transform Apply(Transform transform, int width, int height)
    {
        var plan = ThumborPlan.Create(this, width, height);
        var (size, border) = plan.GetResult(this);
        // A canvas can exceed the range of padding. The approximate transform extends the canvas instead.
        if (Math.Max(Math.Max(border.Top, border.Bottom), Math.Max(border.Left, border.Right))
            > TransformValues.BorderMax)
        {
            return transform with { Crop = plan.ManualCrop is { } area ? SourceLayouts.ToCrop(area) : null };
        }
        var source = plan.GetSourceArea();
        var resized = transform with
        {
            Width = IsTurned ? size.Height : size.Width,
            Height = IsTurned ? size.Width : size.Height,
            Fit = Fit.Fill,
            Enlarge = size.Width > source.Width || size.Height > source.Height,
            Padding = Turn(border),
            Fill = Fill,
        };
        return plan.Window is { } window ? CropToWindow(resized, plan, window, size)
            : plan.ManualCrop is null ? resized
            : resized with { Crop = SourceLayouts.ToCrop(source) };
    }

    private Transform CropToWindow(Transform resized, ThumborPlan plan, PixelRectangle window, PixelSize size)
    {
        if (IsSmart && plan.Focals.Count == 0)
        {
            var crop = plan.ManualCrop is { } area ? SourceLayouts.ToCrop(area) : null;
            return resized with { Fit = Fit.Cover, Crop = crop, Gravity = Gravity.Face };
        }
        var isPlain = plan.ManualCrop is null && resized is { Rotate: 0, Flip: Flip.None };
        return isPlain && window.Width >= ShrinkMin * size.Width && window.Height >= ShrinkMin * size.Height
            ? CropAfterScaling(resized, plan.Image, window, size)
            : resized with { Crop = SourceLayouts.ToCrop(plan.GetSourceArea()) };
    }

    // The window moves by less than one output pixel. If the window removes less than that, nothing is cropped.
    private static Transform CropAfterScaling(Transform resized, PixelSize image, PixelRectangle window, PixelSize size)
    {
        var scale = Math.Max((double)size.Width / image.Width, (double)size.Height / image.Height);
        if (Math.Max(image.Width - window.Width, image.Height - window.Height) * scale < 1) return resized;
        var corner = new Gravity(GravityKind.Point, 0, 0) { OffsetX = Scale(window.X), OffsetY = Scale(window.Y) };
        return resized with { Fit = Fit.Cover, Gravity = corner };

        Extent Scale(int offset) => new((int)Math.Min(Math.Round(offset * scale), Transform.SideMax));
    }

    // The alignment refers to the source, but gravity refers to the flipped and rotated image.
    private Gravity GetGravity()
    {
        if (IsSmart) return Gravity.Face;
        var (x, y) = (FlipsHorizontally ? 2 - AlignX : AlignX, FlipsVertically ? 2 - AlignY : AlignY);
        for (var degrees = 0; degrees < Rotate; degrees += 90) (x, y) = (2 - y, x);
        return new(GravityKind.Point, x * Geometry.FullScale / 2, y * Geometry.FullScale / 2);
    }

    private Padding Turn(Padding padding)
    {
        for (var degrees = 0; degrees < Rotate; degrees += 90)
            padding = new(padding.Left, padding.Top, padding.Right, padding.Bottom);
        return padding;
    }
}
