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
    /// <summary>Resizes an image. Returns the same instance if it already has the given dimensions.</summary>
    /// <param name="png">The file of an unchanged image, if Millrace's faster PNG decoder can read it.</param>
    public static Image Resize(
        Image image, int width, int height, Interpolation interpolation = Interpolation.Lanczos3, PngSource? png = null)
    {
        var kernel = ToVipsKernel(interpolation);
        if ((width, height) == (image.Width, image.Height)) return image;
        if (!image.HasAlpha()) return Scale(image, width, height, kernel);

        if (image is { Bands: PixelScaler.PixelBytes, Format: Enums.BandFormat.Uchar } && kernel == Enums.Kernel.Lanczos3
            && (long)width * height <= Route.PixelsMax
            && PixelScaler.Supports((image.Width, image.Height), (width, height)))
        {
            return ReduceRgba(image, width, height, png);
        }

        // Premultiply so that the color of transparent pixels does not bleed into their neighbors.
        using var premultiplied = image.Premultiply();
        using var resized = Scale(premultiplied, width, height, kernel);
        using var straight = resized.Unpremultiply();
        if (image.Format is Enums.BandFormat.Float or Enums.BandFormat.Double) return straight.Copy();
        using var rounded = straight.Rint();
        return rounded.Cast(image.Format);
    }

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

    // libvips needs several passes over floating-point pixels for this, which takes eight times as long.
    private static Image ReduceRgba(Image image, int width, int height, PngSource? png)
    {
        using var scaler = new PixelScaler((image.Width, image.Height), (width, height));
        if (png is null) ImageRows.Read(image, scaler.AddRow);
        else if (!png.ReadRows(Add)) return ReduceRgba(image, width, height, png: null);
        using var pixels = Image.NewFromMemoryCopy(scaler.Pixels, width, height, image.Bands, image.Format);
        // The result gets the metadata of the source image, whose pixels are covered and therefore not read again.
        using var header = image.ExtractArea(0, 0, width, height);
        return header.Insert(pixels, 0, 0);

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
