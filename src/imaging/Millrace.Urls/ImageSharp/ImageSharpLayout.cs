using Millrace.Imaging.Transforms;

namespace Millrace.Urls.ImageSharp;

/// <summary>The values of <c>rmode</c>.</summary>
internal enum ImageSharpMode
{
    Crop,
    Pad,
    BoxPad,
    Max,
    Min,
    Stretch,
}

/// <summary>The fractions of an image that Umbraco's <c>cc</c> removes from each side.</summary>
internal readonly record struct CropMargins(float Left, float Top, float Right, float Bottom)
{
    public PixelRectangle GetArea(int width, int height)
    {
        var (x, y) = (GetRange(Left, Right, width), GetRange(Top, Bottom, height));
        return new(x.Start, y.Start, x.Length, y.Length);
    }

    private static (int Start, int Length) GetRange(float before, float after, int side)
    {
        var start = Math.Min((int)MathF.Round(before * side), side - 1);
        return (start, Math.Clamp((int)MathF.Round(((1 - after) * side) - (before * side)), 1, side - start));
    }
}

/// <summary>
/// The geometry of an ImageSharp.Web URL. Calculations use single precision and round half to even, because that
/// reproduces its sizes.
/// </summary>
internal sealed record ImageSharpLayout : ISourceLayout
{
    /// <summary>The requested width, or 0 to derive it from the height.</summary>
    public int Width { get; init; }

    public int Height { get; init; }

    public ImageSharpMode Mode { get; init; }

    /// <summary>The alignment in halves of each side: 0 is left or top, and 2 is right or bottom.</summary>
    public (int X, int Y) Anchor { get; init; }

    /// <summary>The center of a crop in fractions of the image, which replaces <see cref="Anchor"/>.</summary>
    public (float X, float Y)? Focus { get; init; }

    public Color Padding { get; init; }

    public CropMargins? Crop { get; init; }

    /// <summary>Whether <see cref="Crop"/> refers to the resized image.</summary>
    public bool CropsLast { get; init; }

    public bool Resizes() => Width > 0 || Height > 0;

    public bool Pads() => Mode is ImageSharpMode.Pad or ImageSharpMode.BoxPad;

    /// <summary>Sets the geometry, except for <see cref="Crop"/>, without knowing the source's dimensions.</summary>
    public Transform Approximate(Transform transform) => transform with
    {
        Width = Width > 0 ? Width : null,
        Height = Height > 0 ? Height : null,
        Fit = Mode switch
        {
            ImageSharpMode.Crop => Fit.Cover,
            ImageSharpMode.Max => Fit.Inside,
            ImageSharpMode.Min => Fit.Outside,
            ImageSharpMode.Stretch => Fit.Fill,
            _ => Fit.Contain,
        },
        Enlarge = Mode is not (ImageSharpMode.BoxPad or ImageSharpMode.Min),
        Gravity = GetGravity(),
        Fill = Pads() ? new(FillKind.Color, Padding) : null,
    };

    bool ISourceLayout.EditsContent => Crop is not null;

    public Transform Apply(Transform transform, int width, int height)
    {
        if (!CropsLast && Crop?.GetArea(width, height) is { } area)
        {
            transform = transform with { Crop = SourceLayouts.ToCrop(area) };
            (width, height) = (area.Width, area.Height);
        }
        if (!Resizes()) return transform;
        var (x, y) = Place(width, height);
        return CropsLast ? CropResult(transform, x, y) : Resize(transform, x, y);
    }

    private Transform Resize(Transform transform, Axis x, Axis y) => Approximate(transform) with
    {
        Width = x.Result,
        Height = y.Result,
        Fit = Mode == ImageSharpMode.Crop ? Fit.Cover : Pads() ? Fit.Contain : Fit.Fill,
        Enlarge = x.Scaled > x.Source || y.Scaled > y.Source,
        Gravity = Math.Min(x.Offset, y.Offset) < -Transform.SideMax
            ? GetGravity()
            : new(GravityKind.Point, 0, 0) { OffsetX = new(Math.Abs(x.Offset)), OffsetY = new(Math.Abs(y.Offset)) },
    };

    // Crops the part of the source that the remaining part of the result shows.
    private Transform CropResult(Transform transform, Axis x, Axis y)
    {
        var area = Crop!.Value.GetArea(x.Result, y.Result);
        var (across, down) = (x.ToSource(area.X, area.Width), y.ToSource(area.Y, area.Height));
        return transform with
        {
            Crop = SourceLayouts.ToCrop(new(across.Start, down.Start, across.Length, down.Length)),
            Width = area.Width,
            Height = area.Height,
            Fit = Fit.Fill,
            Enlarge = true,
        };
    }

    private Gravity GetGravity() => Mode == ImageSharpMode.Crop && Focus is var (x, y)
        ? new(GravityKind.Point, (int)(x * Geometry.FullScale), (int)(y * Geometry.FullScale), Focus: true)
        : new(GravityKind.Point, Anchor.X * Geometry.FullScale / 2, Anchor.Y * Geometry.FullScale / 2);

    private (Axis X, Axis Y) Place(int width, int height)
    {
        var x = Axis.Fill(width, Width > 0 ? Width : (float)width * Height / height);
        var y = Axis.Fill(height, Height > 0 ? Height : (float)height * Width / width);
        return Mode switch
        {
            ImageSharpMode.Crop => Cover(x, y),
            ImageSharpMode.Max => Shrink(x, y, keepsWidth: (float)height / width < (float)y.Result / x.Result),
            ImageSharpMode.Min => ReachNearestSide(x, y),
            ImageSharpMode.Stretch => (x, y),
            _ => Pad(x, y),
        };
    }

    private (Axis X, Axis Y) Cover(Axis x, Axis y) =>
        y.Scale < x.Scale ? (x, y.Overflow(x.Scale, Anchor.Y, Focus?.Y)) : (x.Overflow(y.Scale, Anchor.X, Focus?.X), y);

    private (Axis X, Axis Y) Pad(Axis x, Axis y) =>
        Mode == ImageSharpMode.BoxPad && x.Scale > 1 && y.Scale > 1 ? (x.Surround(Anchor.X), y.Surround(Anchor.Y))
        : y.Scale < x.Scale ? (x.Inset(y.Scale, Anchor.X), y)
        : (x, y.Inset(x.Scale, Anchor.Y));

    private static (Axis X, Axis Y) Shrink(Axis x, Axis y, bool keepsWidth) =>
        keepsWidth ? (x, Axis.Fill(y.Source, y.Source * x.Scale)) : (Axis.Fill(x.Source, x.Source * y.Scale), y);

    // The nearest side is the one that has to lose fewer pixels.
    private static (Axis X, Axis Y) ReachNearestSide(Axis x, Axis y)
    {
        var (excessX, excessY) = (x.Source - x.Result, y.Source - y.Result);
        if (excessX < 0 || excessY < 0) return (Axis.Fill(x.Source, x.Source), Axis.Fill(y.Source, y.Source));
        return excessX == excessY ? Shrink(x, y, keepsWidth: y.Result > x.Result)
            : excessX < excessY ? (x, Axis.Fill(y.Source, x.Result * ((float)y.Source / x.Source)))
            : (Axis.Fill(x.Source, y.Result * ((float)x.Source / y.Source)), y);
    }

    /// <summary>The lengths of the source, the scaled image and the result in one direction.</summary>
    /// <param name="Offset">The start of the scaled image in the result, which is negative if it is cropped.</param>
    private readonly record struct Axis(int Source, int Scaled, int Result, int Offset = 0)
    {
        public float Scale => (float)Result / Source;

        public static Axis Fill(int source, float length) => new(source, ToSide(length), ToSide(length));

        public Axis Overflow(float scale, int anchor, float? focus)
        {
            var length = Source * scale;
            var offset = focus is { } center
                ? Math.Max((int)MathF.Round((Result / 2f) - (length * center)), Align(length, 2))
                : Align(length, anchor);
            return this with { Scaled = (int)MathF.Ceiling(length), Offset = Math.Min(offset, 0) };
        }

        public Axis Inset(float scale, int anchor) =>
            this with { Scaled = ToSide(Source * scale), Offset = Align(Source * scale, anchor) };

        public Axis Surround(int anchor) => this with { Scaled = Source, Offset = (Result - Source) * anchor / 2 };

        public (int Start, int Length) ToSource(int start, int length)
        {
            var scale = (double)Source / Scaled;
            var first = (int)Math.Min(Math.Round(((double)start - Offset) * scale), Source - 1);
            var end = (int)Math.Clamp(Math.Round(((double)start + length - Offset) * scale), first + 1, Source);
            return (first, end - first);
        }

        private int Align(float length, int anchor) => (int)MathF.Round((Result - length) * anchor / 2);

        private static int ToSide(float length) => (int)Math.Clamp(MathF.Round(length), 1, Transform.SideMax);
    }
}
