using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Thumbor;

internal readonly record struct PixelSize(int Width, int Height);

/// <summary>A point of interest in the manually cropped image, with the size of its box.</summary>
internal readonly record struct FocalArea(int X, int Y, int Width, int Height)
{
    public long Weight => (long)Width * Height;
}

/// <summary>
/// The pixel geometry of a thumbor URL for one source. The rounding rules differ from step to step, because they
/// reproduce thumbor's sizes.
/// </summary>
/// <param name="ManualCrop">The area that the URL selects, or null for the whole source.</param>
/// <param name="Image">The size after the manual crop.</param>
/// <param name="Focals">The focal points that are inside the manual crop.</param>
internal sealed record ThumborPlan(PixelRectangle? ManualCrop, PixelSize Image, IReadOnlyList<FocalArea> Focals)
{
    /// <summary>The part of the image that has the aspect ratio of the box, or null if nothing is cut.</summary>
    public PixelRectangle? Window { get; private init; }

    /// <summary>The size after resizing.</summary>
    public PixelSize Resized { get; private init; }

    /// <summary>The size to which <c>fill</c> extends the image. A side is 0 if it was not requested.</summary>
    private PixelSize Box { get; init; }

    public static ThumborPlan Create(ThumborLayout layout, int width, int height)
    {
        var crop = GetManualCrop(layout, width, height);
        var image = crop is { } area ? new PixelSize(area.Width, area.Height) : new(width, height);
        var plan = new ThumborPlan(crop, image, GetFocalPoints(layout, crop, width, height));
        var box = new PixelSize(
            GetSide(layout, layout.Width, width, image.Width), GetSide(layout, layout.Height, height, image.Height));
        var target = Complete(box, image);
        if (layout.Mode is ThumborFit.Crop or ThumborFit.Stretch)
        {
            var window = layout.Mode == ThumborFit.Crop ? plan.GetWindow(layout, target) : null;
            return plan with { Window = window, Resized = target, Box = box };
        }
        if (layout.IsAdaptive && image.Width.CompareTo(image.Height) * target.Width.CompareTo(target.Height) < 0)
            (box, target) = (new(box.Height, box.Width), new(target.Height, target.Width));
        return plan with { Resized = FitIn(layout, image, target), Box = box };
    }

    /// <summary>Returns the point that the alignment selects, which applies if there are no focal points.</summary>
    public FocalArea GetAlignmentPoint(ThumborLayout layout) =>
        new((int)((long)Image.Width * layout.AlignX / 2), (int)((long)Image.Height * layout.AlignY / 2), 1, 1);

    /// <summary>Returns the area of the source that is resized.</summary>
    public PixelRectangle GetSourceArea()
    {
        var crop = ManualCrop ?? new(0, 0, Image.Width, Image.Height);
        return Window is { } window ? window with { X = crop.X + window.X, Y = crop.Y + window.Y } : crop;
    }

    /// <summary>Returns the size of the image and the border around it, before rotation.</summary>
    public (PixelSize Size, Padding Border) GetResult(ThumborLayout layout)
    {
        var (width, left, right) =
            GetAxis(layout, Resized.Width, Box.Width, layout.Padding.Left, layout.Padding.Right);
        var (height, top, bottom) =
            GetAxis(layout, Resized.Height, Box.Height, layout.Padding.Top, layout.Padding.Bottom);
        return (new(width, height), new(top, right, bottom, left));
    }

    private static (int Length, int Before, int After) GetAxis(
        ThumborLayout layout, int image, int box, int before, int after)
    {
        var canvas = layout.Fills ? Math.Max(image, box) : image;
        var (length, total) = (Scale(image), Scale(before + canvas + after));
        var start = Math.Min((int)((before + ((canvas - image) / 2)) * layout.Proportion), total - length);
        return (length, start, total - length - start);

        int Scale(int side) => Math.Max(1, (int)(side * (double)layout.Proportion));
    }

    private static PixelRectangle? GetManualCrop(ThumborLayout layout, int width, int height)
    {
        if (layout.Crop is not { } box) return null;
        var (left, right) = (ToPixel(box.Left, width), ToPixel(box.Right, width));
        var (top, bottom) = (ToPixel(box.Top, height), ToPixel(box.Bottom, height));
        return left < right && top < bottom ? new(left, top, right - left, bottom - top) : null;

        int ToPixel(decimal value, int side) => (int)Math.Min(
            layout.IsCropRelative ? Math.Round(value * side, MidpointRounding.AwayFromZero) : value, side);
    }

    private static List<FocalArea> GetFocalPoints(ThumborLayout layout, PixelRectangle? crop, int width, int height)
    {
        var points =
            from written in layout.Focals.Boxes
            let box = written.HasFractions
                ? new(written.Left * width, written.Top * height, written.Right * width, written.Bottom * height)
                : written
            select new FocalArea(
                (int)((box.Left + box.Right) / 2), (int)((box.Top + box.Bottom) / 2),
                (int)Math.Max(1, box.Right - box.Left), (int)Math.Max(1, box.Bottom - box.Top));
        if (crop is not { } area) return [.. points];
        return
        [
            .. points.Select(point => point with { X = point.X - area.X, Y = point.Y - area.Y })
                .Where(point => point.X >= 0 && point.X <= area.Width && point.Y >= 0 && point.Y <= area.Height),
        ];
    }

    // no_upscale limits each side separately, to the size before the manual crop.
    private static int GetSide(ThumborLayout layout, int requested, int source, int cropped) =>
        requested == ThumborLayout.Original ? ToSide(cropped)
        : layout.LimitsToSource ? Math.Min(requested, source)
        : requested;

    // A missing side follows the aspect ratio and is rounded half to even.
    private static PixelSize Complete(PixelSize box, PixelSize image) => box switch
    {
        (0, 0) => new(ToSide(image.Width), ToSide(image.Height)),
        (0, _) => box with { Width = ToSide(Math.Round((double)box.Height * image.Width / image.Height)) },
        (_, 0) => box with { Height = ToSide(Math.Round((double)box.Width * image.Height / image.Width)) },
        _ => box,
    };

    private static PixelSize FitIn(ThumborLayout layout, PixelSize image, PixelSize box)
    {
        var isInside = layout.Mode == ThumborFit.Inside;
        if (!isInside || image.Width > box.Width || image.Height > box.Height)
            return ScaleToBox(image, box, isInside, bias: 0.5);
        return layout.Upscales && image.Width < box.Width && image.Height < box.Height
            ? ScaleToBox(image, box, isInside, bias: 0)
            : image;
    }

    // The bias selects the rounding of the free side: 0.5 rounds half up, and 0 truncates.
    private static PixelSize ScaleToBox(PixelSize image, PixelSize box, bool isInside, double bias) =>
        ((long)image.Width * box.Height >= (long)image.Height * box.Width) == isInside
            ? box with { Height = ToSide(((double)image.Height * box.Width / image.Width) + bias) }
            : box with { Width = ToSide(((double)image.Width * box.Height / image.Height) + bias) };

    private PixelRectangle? GetWindow(ThumborLayout layout, PixelSize target)
    {
        if (RoundRatio(Image) == RoundRatio(target)) return null;
        var (width, height) = (long)target.Width * Image.Height > (long)target.Height * Image.Width
            ? (Image.Width, (int)Math.Max(1, Math.Round((double)Image.Width * target.Height / target.Width)))
            : ((int)Math.Ceiling((double)target.Width * Image.Height / target.Height), Image.Height);
        var points = Focals.Count > 0 ? Focals : [GetAlignmentPoint(layout)];
        var weight = points.Sum(point => (double)point.Weight);
        var x = Math.Floor(points.Sum(point => (double)point.X * point.Weight) / weight);
        var y = Math.Floor(points.Sum(point => (double)point.Y * point.Weight) / weight);
        return new(CenterOn(x, width, Image.Width), CenterOn(y, height, Image.Height), width, height);
    }

    private static int CenterOn(double focus, int length, int side) =>
        (int)Math.Round(Math.Clamp(focus - (length / 2.0), 0, side - length));

    // Python rounds the exact binary value, which Math.Round(ratio, 2) does not. The fused operation gives the sign of
    // the error that decides an apparent tie.
    private static double RoundRatio(PixelSize size)
    {
        var ratio = (double)size.Width / size.Height;
        var scaled = ratio * 100;
        var error = Math.FusedMultiplyAdd(ratio, 100, -scaled);
        return scaled % 1 == 0.5 && error != 0 ? scaled + Math.CopySign(0.5, error) : Math.Round(scaled);
    }

    private static int ToSide(double length) => (int)Math.Clamp(length, 1, Transform.SideMax);
}
