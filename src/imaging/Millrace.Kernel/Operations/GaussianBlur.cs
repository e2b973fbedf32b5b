using System.Numerics;
using Millrace.Jpeg.Planes;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Operations;

/// <summary>
/// A Gaussian blur that keeps plain colors. For 8-bit images, libvips rounds each weight to at most 64 units of a power
/// of two, after which their sum is not 1. The weights here already have that form.
/// </summary>
internal static class GaussianBlur
{
    // libvips does not blur below this sigma, and omits the weights below this fraction of the central one.
    private const double SigmaMin = 0.2;
    private const double AmplitudeMin = 0.2;

    // Rounding can add 1 to this.
    private const int WeightMax = 63;

    public static Image Apply(Image image, double sigma)
    {
        if (image.Format != Enums.BandFormat.Uchar || sigma < SigmaMin) return image.Gaussblur(sigma);
        using var mask = CreateMask(GetCurve(sigma));
        return image.Convsep(mask, precision: Enums.Precision.Integer);
    }

    /// <summary>
    /// Evaluates and blurs an 8-bit RGBA image with premultiplied alpha, several times as fast as libvips. Returns null
    /// for other images.
    /// </summary>
    public static Image? ApplyToRgba(Image image, double sigma)
    {
        if (image is not { Bands: 4, Format: Enums.BandFormat.Uchar } || sigma < SigmaMin) return null;
        var (width, height) = (image.Width, image.Height);
        using var filter = PixelScaler.CreateBlur(width, height, Array.ConvertAll(GetCurve(sigma), one => (float)one));
        if (filter is null) return null;
        ImageRows.Read(image, filter.AddRow);
        return ImageRows.Replace(image, filter.Pixels, width, height);
    }

    private static double[] GetCurve(double sigma)
    {
        using var curve = Image.Gaussmat(sigma, AmplitudeMin, separable: true, precision: Enums.Precision.Integer);
        return curve.WriteToMemory<double>();
    }

    private static Image CreateMask(double[] curve)
    {
        var (sum, center) = (curve.Sum(), curve.Length / 2);
        var total = 1 << BitOperations.Log2((uint)(WeightMax * sum / curve[center]));
        var weights = new double[curve.Length];
        var (exact, rounded) = (0.0, 0.0);
        for (var i = 0; i < center; i++)
        {
            // Rounding the running sum keeps the errors from adding up.
            exact += curve[i] * total / sum;
            weights[i] = weights[^(i + 1)] = Math.Round(exact) - rounded;
            rounded += weights[i];
        }
        weights[center] = total - (2 * rounded);
        return Image.NewFromArray(weights, total);
    }
}
