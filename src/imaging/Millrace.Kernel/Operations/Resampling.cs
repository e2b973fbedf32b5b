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
        var (across, down) = ((double)width / image.Width, (double)height / image.Height);
        if (!image.HasAlpha()) return image.Resize(across, kernel: kernel, vscale: down);

        // Premultiply so that the color of transparent pixels does not bleed into their neighbors.
        using var premultiplied = image.Premultiply();
        using var resized = premultiplied.Resize(across, kernel: kernel, vscale: down);
        using var straight = resized.Unpremultiply();
        if (image.Format is Enums.BandFormat.Float or Enums.BandFormat.Double) return straight.Copy();
        using var rounded = straight.Rint();
        return rounded.Cast(image.Format);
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
