using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Operations;

/// <summary>
/// Applies the background color under transparent pixels, extends the image to the canvas, and adds padding.
/// </summary>
internal static class Backdrop
{
    private static readonly Color White = new(255, 255, 255);
    private static readonly Color Transparent = new(255, 255, 255, 0);

    public static void Apply(WorkingImage picture, Transform transform, ImageFormat format)
    {
        var fill = transform.Background ?? (format.SupportsAlpha() ? Transparent : White);
        if (!format.SupportsAlpha()) fill = CompositeOverWhite(fill);
        Underlay(picture, fill);
        var plan = picture.Plan!;
        Extend(picture, transform, plan, fill);
        Pad(picture, plan.Padding, fill);
    }

    private static Color CompositeOverWhite(Color color)
    {
        return new Color(Over(color.Red), Over(color.Green), Over(color.Blue));

        byte Over(byte channel) => (byte)(((channel * color.Alpha) + (255 * (255 - color.Alpha)) + 127) / 255);
    }

    // Must run before extending and padding. Otherwise, a translucent fill would be applied twice to the added border.
    private static void Underlay(WorkingImage picture, Color fill)
    {
        if (fill.Alpha == 0 || !picture.Image.HasAlpha()) return;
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

    private static void Extend(WorkingImage picture, Transform transform, ScalePlan plan, Color fill)
    {
        var (width, height) = (plan.CanvasWidth, plan.CanvasHeight);
        var gravity = transform.ExtendGravity ?? transform.Gravity;
        var (x, y) = Geometry.GetPosition(
            gravity, width, height, picture.Width, picture.Height, plan.Density, transform.Centering);
        Embed(picture, fill, x, y, width, height);
    }

    private static void Pad(WorkingImage picture, Padding padding, Color fill) => Embed(
        picture, fill, padding.Left, padding.Top,
        picture.Width + padding.Left + padding.Right, picture.Height + padding.Top + padding.Bottom);

    private static void Embed(WorkingImage picture, Color fill, int x, int y, int width, int height)
    {
        if ((width, height) == (picture.Width, picture.Height)) return;
        if (picture.Frames > 1) picture.Materialize();
        picture.Apply(image => Colors.PromoteForColor(image, fill));
        if (fill.Alpha < byte.MaxValue) picture.Apply(Colors.WithAlpha);
        picture.ApplyToFrames(image => image.Embed(
            x, y, width, height, extend: Enums.Extend.Background, background: Colors.ToBandValues(fill, image.Bands)));
    }
}
