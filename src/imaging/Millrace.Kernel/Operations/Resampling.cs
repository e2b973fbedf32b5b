using System.Numerics;
using Millrace.Imaging.Routes;
using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Planes;
using Millrace.Kernel.FastPath;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Operations;

/// <summary>Resizes images of any sample format.</summary>
internal static class Resampling
{
    private const int PaddingMax = 48;

    /// <summary>Resizes an image. Returns the same instance if it already has the given dimensions.</summary>
    public static Image Resize(Image image, int width, int height, Interpolation interpolation = Interpolation.Lanczos3)
    {
        var kernel = ToVipsKernel(interpolation);
        if ((width, height) == (image.Width, image.Height)) return image;
        if (!image.HasAlpha()) return Scale(image, width, height, kernel);
        // libvips needs several passes over floating-point pixels, which takes eight times as long.
        if (Reduce(image, width, height, interpolation, png: null) is { } reduced) return reduced;

        // Premultiply so that the color of transparent pixels does not bleed into their neighbors.
        using var premultiplied = image.Premultiply();
        using var resized = Scale(premultiplied, width, height, kernel);
        using var straight = resized.Unpremultiply();
        if (image.Format is Enums.BandFormat.Float or Enums.BandFormat.Double) return straight.Copy();
        using var rounded = straight.Rint();
        return rounded.Cast(image.Format);
    }

    /// <summary>Reduces an opaque image whose last row and column lie partly outside the picture.</summary>
    /// <param name="size">The exact size of the picture in the image.</param>
    public static Image ReducePartial(
        Image image, (double Width, double Height) size, int width, int height, Interpolation interpolation)
    {
        var (across, down) = (width / size.Width, height / size.Height);
        using var padded = image.Embed(0, 0, Pad(size.Width, across), Pad(size.Height, down), Enums.Extend.Copy);
        using var reduced = padded.Resize(across, kernel: ToVipsKernel(interpolation), vscale: down);
        return reduced.ExtractArea(0, 0, width, height);

        // libvips rounds the size of the result, and shifts the image by half the difference.
        static int Pad(double side, double scale) => Enumerable.Range((int)Math.Ceiling(side), PaddingMax)
            .MinBy(length => Math.Abs((length * scale) - Math.Round(length * scale)));
    }

    /// <summary>Resizes the unchanged image of a PNG. The result does not depend on the decoder.</summary>
    /// <param name="png">The file, if Millrace's faster decoder can read it.</param>
    public static Image ResizePng(Image image, int width, int height, Interpolation interpolation, PngSource? png) =>
        Reduce(image, width, height, interpolation, png) ?? Resize(image, width, height, interpolation);

    /// <summary>Applies an affine transformation to an opaque or premultiplied image.</summary>
    /// <param name="interpolator">The name of a libvips interpolator.</param>
    public static Image Map(Image image, Matrix3x2 matrix, int width, int height, string interpolator)
    {
        // libvips maps the centers of pixels.
        var shift = Vector2.Transform(new(0.5f), matrix) - new Vector2(0.5f);
        using var interpolate = Interpolate.NewFromName(interpolator);
        return image.Affine(
            [matrix.M11, matrix.M21, matrix.M12, matrix.M22], interpolate: interpolate, oarea: [0, 0, width, height],
            odx: shift.X, ody: shift.Y, premultiplied: true);
    }

    // Returns null if libvips must resize the image.
    private static Image? Reduce(Image image, int width, int height, Interpolation interpolation, PngSource? png)
    {
        if (image is not { Bands: 3 or 4, Format: Enums.BandFormat.Uchar } || interpolation != Interpolation.Lanczos3)
            return null;
        if ((width, height) == (image.Width, image.Height) || (long)width * height > Route.PixelsMax) return null;
        using var scaler = PixelScaler.Create((image.Width, image.Height), (width, height), image.Bands);
        if (scaler is null) return null;
        if (png is null) ImageRows.Read(image, scaler.AddRow);
        else if (!png.ReadRows(Add)) return Reduce(image, width, height, interpolation, png: null);
        return ImageRows.Replace(image, scaler.Pixels, width, height);

        bool Add(ReadOnlySpan<byte> row)
        {
            scaler.AddRow(row);
            return true;
        }
    }

    private static Image Scale(Image image, int width, int height, Enums.Kernel kernel)
    {
        var (across, down) = ((double)width / image.Width, (double)height / image.Height);
        if (kernel == Enums.Kernel.Nearest || Math.Max(across, down) <= 1)
            return image.Resize(across, kernel: kernel, vscale: down);

        // When libvips enlarges, it shifts the image by half an output pixel. These offsets align the pixel centers.
        using var reduced = image.Resize(Math.Min(1, across), kernel: kernel, vscale: Math.Min(1, down));
        (across, down) = (Math.Max(1, across), Math.Max(1, down));
        using var interpolator = Interpolate.NewFromName(kernel == Enums.Kernel.Linear ? "bilinear" : "bicubic");
        return reduced.Affine(
            [across, 0, 0, down], interpolate: interpolator, oarea: [0, 0, width, height], idx: (1 - (1 / across)) / 2,
            idy: (1 - (1 / down)) / 2, extend: Enums.Extend.Copy, premultiplied: true);
    }

    private static Enums.Kernel ToVipsKernel(Interpolation interpolation) => interpolation switch
    {
        Interpolation.Nearest => Enums.Kernel.Nearest,
        Interpolation.Linear => Enums.Kernel.Linear,
        Interpolation.Cubic => Enums.Kernel.Cubic,
        Interpolation.Lanczos2 => Enums.Kernel.Lanczos2,
        _ => Enums.Kernel.Lanczos3,
    };
}
