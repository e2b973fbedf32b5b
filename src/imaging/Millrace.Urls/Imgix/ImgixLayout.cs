using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Imgix;

/// <summary>The value of <c>rect</c>.</summary>
internal readonly record struct ImgixArea(AreaStart X, AreaStart Y, int Width, int Height)
{
    public static ImgixArea? Parse(string text) => text.Split(',') is [var left, var top, var across, var down]
        && (AreaStart.Parse(left, "left", "center", "right"), AreaStart.Parse(top, "top", "middle", "bottom"))
            is ({ } x, { } y)
        && (UrlNumbers.ParseReal(across), UrlNumbers.ParseReal(down)) is ( >= 1 and var width, >= 1 and var height)
            ? new(x, y, ImgixLayout.ToPixels(width), ImgixLayout.ToPixels(height))
            : null;

    /// <summary>Returns the part of the area that is inside an image, or the nearest pixel.</summary>
    public PixelRectangle Resolve(int width, int height)
    {
        var (x, y) = (X.Resolve(Width, width), Y.Resolve(Height, height));
        return new(x, y, Math.Min(Width, width - x), Math.Min(Height, height - y));
    }
}

/// <summary>The left or top edge of an area.</summary>
/// <param name="Value">Pixels, a fraction of the side if below 1, or the alignment from 0 to 1.</param>
internal readonly record struct AreaStart(double Value, bool IsAlignment)
{
    public static AreaStart? Parse(string text, params string[] alignments) =>
        Array.IndexOf(alignments, text) is >= 0 and var index ? new(index / 2.0, IsAlignment: true)
        : UrlNumbers.ParseReal(text) is { } value ? new(value, IsAlignment: false)
        : null;

    public int Resolve(int length, int side)
    {
        var start = Value;
        if (IsAlignment) start *= side - length;
        else if (Value < 1) start *= side;
        return (int)Math.Clamp(Math.Round(start), 0, side - 1);
    }
}

/// <summary>The parameters of an imgix URL that determine the size of the result and the area that it shows.</summary>
internal sealed record ImgixLayout : ISourceLayout
{
    /// <summary>The maximum width and height that imgix produces.</summary>
    public const int SideMax = 8_192;

    /// <summary>The width in CSS pixels, a fraction of the source if it is at most 1, or 0 if it is not set.</summary>
    public double Width { get; init; }

    public double Height { get; init; }

    public double Dpr { get; init; } = 1;

    public Fit Fit { get; init; }

    public bool Enlarges { get; init; }

    /// <summary>The width of the result divided by its height, or null.</summary>
    public double? Ratio { get; init; }

    /// <summary>The limits on the size in CSS pixels, where 0 sets no limit.</summary>
    public (int Width, int Height) Minimum { get; init; }

    public (int Width, int Height) Maximum { get; init; }

    public ImgixArea? Area { get; init; }

    public Gravity Gravity { get; init; } = Gravity.Center;

    /// <summary>The magnification around the focal point in <see cref="Gravity"/>.</summary>
    public double Zoom { get; init; } = 1;

    /// <summary>The counterclockwise rotation of the image within its frame, in degrees.</summary>
    public decimal Angle { get; init; }

    /// <summary>The padding in device pixels, which is part of the requested size.</summary>
    public Padding Padding { get; init; }

    public CanvasFill? Fill { get; init; }

    public static int ToPixels(double length) =>
        (int)Math.Clamp(Math.Round(length, MidpointRounding.AwayFromZero), 1, Transform.SideMax);

    /// <summary>Returns whether <see cref="Approximate"/> is not exact.</summary>
    public bool NeedsSource() =>
        Area is not null || Angle != 0 || HasFraction() || NeedsBothSides() || (Ratio is not null && !HasSize());

    /// <summary>Returns the size for the mount's list. A fraction can give a result as large as the source.</summary>
    public RequestedSize GetRequestedSize() => HasFraction() ? default : ToDevicePixels(ApplyRatio(Width, Height));

    /// <summary>Sets the geometry without knowing the source's dimensions.</summary>
    public Transform Approximate(Transform transform) => Resize(transform, GetRequestedSize());

    bool ISourceLayout.EditsContent => Area is not null || Angle != 0 || Zoom > 1;

    public Transform Apply(Transform transform, int width, int height)
    {
        var area = Area?.Resolve(width, height) ?? new(0, 0, width, height);
        var source = transform.Turn(area.Width, area.Height);
        var size = GetSize(source.Width, source.Height);
        transform = Resize(transform, size);
        if (Zoom > 1)
        {
            area = ZoomIn(transform, area);
            transform = transform with { Gravity = Gravity.Center };
        }
        if (Angle != 0) transform = ImgixRotation.TurnInFrame(transform, area, Angle);
        return Area is null && Zoom == 1 ? transform : transform with { Crop = SourceLayouts.ToCrop(area) };
    }

    private bool HasSize() => Width + Height > 0;

    private bool HasFraction() => Width is > 0 and <= 1 || Height is > 0 and <= 1;

    // Without enlarging, the canvas of fillmax is larger than the image even if the URL sets only one side.
    private bool NeedsBothSides()
    {
        if (Zoom > 1 || Minimum != default || Maximum != default) return true;
        var hasOneSide = (Width > 0) != (Height > 0);
        return hasOneSide && this is { Fit: Fit.Contain, Enlarges: false };
    }

    private RequestedSize GetSize(int sourceWidth, int sourceHeight)
    {
        var (width, height) = (Width <= 1 ? Width * sourceWidth : Width, Height <= 1 ? Height * sourceHeight : Height);
        if (!HasSize() && (Ratio is not null || NeedsBothSides())) (width, height) = (sourceWidth, sourceHeight);
        (width, height) = ApplyRatio(width, height);
        if (!NeedsBothSides()) return ToDevicePixels((width, height));
        (width, height) = Complete(width, height, (double)sourceWidth / sourceHeight);
        return ToDevicePixels(
            (Limit(width, Minimum.Width, Maximum.Width), Limit(height, Minimum.Height, Maximum.Height)));
    }

    // With both sides, the result is the largest rectangle of the ratio inside them.
    private (double Width, double Height) ApplyRatio(double width, double height) =>
        Ratio is not { } ratio ? (width, height)
        : width > 0 && height > 0 ? (Math.Min(width, height * ratio), Math.Min(height, width / ratio))
        : Complete(width, height, ratio);

    private static (double Width, double Height) Complete(double width, double height, double ratio) =>
        (width > 0 ? width : height * ratio, height > 0 ? height : width / ratio);

    private static double Limit(double side, int min, int max) => Math.Max(min, max > 0 ? Math.Min(side, max) : side);

    private RequestedSize ToDevicePixels((double Width, double Height) size)
    {
        var scale = Math.Min(Dpr, SideMax / Math.Max(size.Width, size.Height));
        return new(Scale(size.Width), Scale(size.Height));

        int Scale(double side) => side > 0 ? ToPixels(side * scale) : 0;
    }

    private Transform Resize(Transform transform, RequestedSize size) => transform with
    {
        Width = size.Width > 0 ? Math.Max(1, size.Width - Padding.Left - Padding.Right) : null,
        Height = size.Height > 0 ? Math.Max(1, size.Height - Padding.Top - Padding.Bottom) : null,
        Fit = Fit,
        Enlarge = Enlarges,
        Gravity = Gravity,
        Padding = Padding,
        Fill = Fill,
    };

    // Returns the window of the crop, reduced by the zoom, as near to the focal point as the area allows.
    private PixelRectangle ZoomIn(Transform resized, PixelRectangle area)
    {
        var box = resized.Turn(resized.Width!.Value, resized.Height!.Value);
        var scale = Math.Min((double)area.Width / box.Width, (double)area.Height / box.Height) / Zoom;
        var (width, height) = (ToPixels(box.Width * scale), ToPixels(box.Height * scale));
        var (x, y) = Geometry.GetPosition(resized.TurnBack(Gravity), area.Width, area.Height, width, height);
        return new(area.X + x, area.Y + y, width, height);
    }
}
