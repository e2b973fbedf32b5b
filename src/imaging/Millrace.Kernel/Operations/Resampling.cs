using Millrace.Imaging.Transforms;
using NetVips;

namespace Millrace.Kernel.Operations;

/// <summary>Resizes images of any sample format.</summary>
internal static class Resampling
{
    /// <summary>Resizes an image. Returns the same instance if it already has the given dimensions.</summary>
    public static Image Resize(
        Image image, int width, int height, Interpolation interpolation = Interpolation.Lanczos3)
    {
        var kernel = ToVipsKernel(interpolation);
        if ((width, height) == (image.Width, image.Height)) return image;
        if (!image.HasAlpha()) return Scale(image, width, height, kernel);

        // Premultiply so that the color of transparent pixels does not bleed into their neighbors.
        using var premultiplied = image.Premultiply();
        using var resized = Scale(premultiplied, width, height, kernel);
        using var straight = resized.Unpremultiply();
        if (image.Format is Enums.BandFormat.Float or Enums.BandFormat.Double) return straight.Copy();
        using var rounded = straight.Rint();
        return rounded.Cast(image.Format);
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
