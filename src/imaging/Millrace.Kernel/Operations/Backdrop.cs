using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Planes;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Operations;

/// <summary>
/// Applies the background under transparent pixels, fills the extended canvas and the padding, and rounds the corners.
/// </summary>
internal static class Backdrop
{
    private static readonly Color Transparent = new(255, 255, 255, 0);

    // The deviation of thumbor's blurred fill, in output pixels.
    private const double FillSigma = 27;

    public static void Apply(WorkingImage picture, Transform transform, ImageFormat format)
    {
        var background = ForFormat(transform.Background ?? Transparent);
        var (area, width, height) = GetCanvas(picture, transform);
        var fill = GetVisibleFill(picture, transform);
        if (fill is { Kind: not FillKind.Color }) picture.Materialize();
        var color = fill is null
            ? background
            : ForFormat(fill.Kind == FillKind.Auto ? GetAverage(picture) : fill.Color);
        if (fill is { Kind: FillKind.Blur })
        {
            picture.ApplyToFrames(image => PlaceOnBlur(image, area, width, height, fill.IsBehind));
            Underlay(picture, background);
        }
        else
        {
            Underlay(picture, fill is { IsBehind: true } ? color : background);
            Embed(picture, color, area.X, area.Y, width, height);
        }

        if (transform.Corners is { } corners)
            RoundedCorners.Apply(picture, corners, ForFormat(corners.Color ?? background));

        Color ForFormat(Color each) => format.SupportsAlpha() ? each : CompositeOverWhite(each);
    }

    /// <summary>Returns false if the image is opaque and covers the canvas.</summary>
    public static bool IsVisible(WorkingImage picture, Transform transform)
    {
        var (_, width, height) = GetCanvas(picture, transform);
        return picture.HasAlpha || transform.Corners is not null || (width, height) != (picture.Width, picture.Height);
    }

    private static CanvasFill? GetVisibleFill(WorkingImage picture, Transform transform) =>
        IsVisible(picture, transform) ? transform.Fill : null;

    private static Color CompositeOverWhite(Color color)
    {
        return new Color(Over(color.Red), Over(color.Green), Over(color.Blue));

        byte Over(byte channel) => (byte)(((channel * color.Alpha) + (255 * (255 - color.Alpha)) + 127) / 255);
    }

    // Must run before extending and padding. Otherwise, a translucent fill would be applied twice to the added border.
    private static void Underlay(WorkingImage picture, Color fill)
    {
        if (fill.Alpha == 0 || !picture.HasAlpha) return;
        picture.Apply(image => Colors.PromoteForColor(image, fill));
        picture.Apply(image => fill.Alpha == byte.MaxValue
            ? image.Flatten(background: Colors.ToBandValues(fill, image.Bands - 1))
            : Underlay(image, fill));
    }

    private static Image Underlay(Image image, Color fill)
    {
        using var below = image.NewFromImage(Colors.ToBandValues(fill, image.Bands));
        using var composed = image.Composite2(below, Enums.BlendMode.DestOver);
        return Colors.ToBytes(composed);
    }

    // Returns the area of the image on the canvas, and the size of the canvas with its padding.
    private static (PixelRectangle Area, int Width, int Height) GetCanvas(WorkingImage picture, Transform transform)
    {
        var plan = picture.Plan!;
        var (x, y) = Geometry.GetPosition(
            transform.ExtendGravity ?? transform.Gravity, plan.CanvasWidth, plan.CanvasHeight, picture.Width,
            picture.Height, plan.Density, transform.Centering);
        var (top, right, bottom, left) = plan.Padding;
        return (new(left + x, top + y, picture.Width, picture.Height),
            left + plan.CanvasWidth + right, top + plan.CanvasHeight + bottom);
    }

    // Each pixel is weighted by its opacity. An animation gets the color of its first frame.
    private static Color GetAverage(WorkingImage picture)
    {
        using var first = new WorkingImage(picture.Image.ExtractArea(0, 0, picture.Width, picture.Height), frames: 1);
        first.Apply(Colors.WithAlpha);
        first.Apply(image => image.Premultiply());
        using var statistics = first.Image.Stats();
        const int MeanColumn = 4;
        double[] means = [.. Enumerable.Range(1, first.Image.Bands).Select(band => statistics[MeanColumn, band][0])];
        byte Get(int channel) => (byte)Math.Clamp(
            Math.Round(means[Math.Min(channel, means.Length - 2)] * byte.MaxValue / Math.Max(means[^1], 1e-9)), 0, 255);
        return new(Get(0), Get(1), Get(2));
    }

    private static Image PlaceOnBlur(Image image, PixelRectangle area, int width, int height, bool isBehind)
    {
        using var blurred = Blurring.BlurCoarsely(image, FillSigma, width, height);
        if (!isBehind || !image.HasAlpha()) return blurred.Insert(image, area.X, area.Y);
        using var composed = blurred.Composite2(image, Enums.BlendMode.Over, x: area.X, y: area.Y);
        return Colors.ToBytes(composed);
    }

    private static void Embed(WorkingImage picture, Color fill, int x, int y, int width, int height)
    {
        if ((width, height) == (picture.Width, picture.Height)) return;
        if (picture.Planes is { Planes.Count: 3, Sampling: 1 } planes && fill.Alpha == byte.MaxValue)
        {
            picture.Replace(planes.Place(new(x, y, width, height), fill));
            return;
        }
        if (picture.Frames > 1) picture.Materialize();
        picture.Apply(image => Colors.PromoteForColor(image, fill));
        if (fill.Alpha < byte.MaxValue) picture.Apply(Colors.WithAlpha);
        picture.ApplyToFrames(image => image.Embed(
            x, y, width, height, extend: Enums.Extend.Background, background: Colors.ToBandValues(fill, image.Bands)));
    }
}
