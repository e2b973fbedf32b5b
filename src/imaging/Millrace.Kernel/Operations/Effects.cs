using Millrace.Imaging.Routes;
using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Planes;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Operations;

/// <summary>Blurs, sharpens and pixelates each frame.</summary>
internal static class Effects
{
    // The multiple of sigma by which visible colors are spread into transparent areas before sharpening. The sharpen
    // filter has a larger radius than a blur with the same sigma.
    private const int SpreadReach = 3;

    private const int ExactSigmaMax = 100;

    public static void Blur(WorkingImage picture, double sigma)
    {
        // Premultiplied values need floating point, which is several times slower.
        var hadAlpha = RemoveUnusedAlpha(picture);
        var isSmall = IsSmall(picture);
        picture.ApplyToFrames(BlurFrame);
        if (hadAlpha) picture.Apply(Colors.WithAlpha);

        Image BlurFrame(Image image)
        {
            if (sigma > ExactSigmaMax) return Blurring.BlurCoarsely(image, sigma, image.Width, image.Height);
            if (isSmall && GaussianBlur.ApplyToRgba(image, sigma) is { } blurred) return blurred;
            return WithPremultipliedAlpha(image, x => GaussianBlur.Apply(x, sigma));
        }
    }

    public static void Pixelate(WorkingImage picture, int side) =>
        picture.ApplyToFrames(image => WithPremultipliedAlpha(image, x => Pixelate(x, side)));

    public static void Sharpen(WorkingImage picture, double sigma)
    {
        if (picture.Planes is { } planes) LumaSharpener.Apply(planes.Planes[0], sigma);
        else picture.ApplyToFrames(image => Sharpen(image, sigma, colors => SharpenOpaque(colors, sigma)));
    }

    public static void Sharpen(WorkingImage picture, Unsharp mask) =>
        picture.ApplyToFrames(image => Sharpen(image, 1, colors => SharpenOpaque(colors, mask)));

    // Sharpening reads neighboring pixels, so transparent pixels are first filled with nearby visible colors.
    private static Image Sharpen(Image image, double sigma, Func<Image, Image> sharpen)
    {
        if (!image.HasAlpha()) return sharpen(image);
        using var spread = WithPremultipliedAlpha(image, x => GaussianBlur.Apply(x, sigma * SpreadReach));
        using var alpha = image.ExtractBand(image.Bands - 1);
        using var isHidden = alpha.Equal(0);
        using var filled = isHidden.Ifthenelse(spread, image);
        using var colors = filled.ExtractBand(0, n: image.Bands - 1);
        using var sharpened = sharpen(colors);
        using var joined = sharpened.Bandjoin(alpha);
        return joined.Copy(interpretation: image.Interpretation);
    }

    private static bool IsSmall(WorkingImage picture) =>
        (long)picture.Width * picture.Height * picture.Frames <= Route.PixelsMax;

    // Screenshots and GIF files often have an alpha channel that is opaque everywhere.
    private static bool RemoveUnusedAlpha(WorkingImage picture)
    {
        if (!picture.HasAlpha || !IsSmall(picture)) return false;
        picture.Materialize();
        using var alpha = picture.Image.ExtractBand(picture.Image.Bands - 1);
        if (alpha.Format != Enums.BandFormat.Uchar || alpha.Min() < byte.MaxValue) return false;
        picture.Apply(image => image.ExtractBand(0, n: image.Bands - 1));
        return true;
    }

    private static Image SharpenOpaque(Image image, double sigma)
    {
        using var sharpened = image.Sharpen(sigma: sigma);
        return sharpened.Colourspace(image.Interpretation);
    }

    private static Image SharpenOpaque(Image image, Unsharp unsharp)
    {
        var (weight, divider) = ((double)unsharp.Weight, (double)unsharp.Divider);
        var (beside, center) = (-weight, divider + (8 * weight));
        using var mask = Image.NewFromArray(
            new[,] { { beside, beside, beside }, { beside, center, beside }, { beside, beside, beside } }, divider);
        using var sharpened = image.Conv(mask, precision: Enums.Precision.Float);
        return Colors.ToBytes(sharpened);
    }

    // Tiles at the right and bottom edges can be partial, so each tile's value is divided by the fraction of the tile
    // that is inside the image.
    private static Image Pixelate(Image image, int side)
    {
        using var sums = AverageTiles(image, side);
        using var whole = image.NewFromImage(1.0);
        using var shares = AverageTiles(whole, side);
        using var means = sums / shares;
        using var zoomed = means.Zoom(side, side);
        using var tiles = zoomed.ExtractArea(0, 0, image.Width, image.Height);
        using var rounded = tiles.Rint();
        return image.Format == Enums.BandFormat.Uchar ? rounded.Cast(Enums.BandFormat.Uchar) : tiles.Copy();
    }

    private static Image AverageTiles(Image image, int side)
    {
        using var exact = image.Cast(Enums.BandFormat.Float);
        using var padded = exact.Embed(0, 0, RoundUp(image.Width, side), RoundUp(image.Height, side));
        return padded.Shrink(side, side);
    }

    private static int RoundUp(int length, int side) => (length + side - 1) / side * side;

    /// <summary>
    /// Runs a filter with premultiplied alpha so that the color of transparent pixels does not bleed into their
    /// neighbors.
    /// </summary>
    public static Image WithPremultipliedAlpha(Image image, Func<Image, Image> step)
    {
        if (!image.HasAlpha()) return step(image);
        using var premultiplied = image.Premultiply();
        using var stepped = step(premultiplied);
        using var straight = stepped.Unpremultiply();
        return Colors.ToBytes(straight);
    }
}
