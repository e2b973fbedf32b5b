using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Decode;
using NetVips;

namespace Millrace.Kernel.Encode;

/// <summary>
/// How alike two images look: SSIM of their brightness (Wang et al. 2004), of the middle million pixels of the first
/// frame where there are more, as an image is held against itself several times.
/// </summary>
internal static class Similarity
{
    private const int SideMax = 1_000;
    private const double Sigma = 1.5;
    private const double MeansFloor = 0.01 * byte.MaxValue * 0.01 * byte.MaxValue;
    private const double SpreadFloor = 0.03 * byte.MaxValue * 0.03 * byte.MaxValue;

    /// <summary>What <see cref="Dssim"/> holds against others.</summary>
    /// <param name="image">Its pixels are read once.</param>
    /// <param name="height">Of the first frame.</param>
    public static Image Brightness(Image image, int height)
    {
        var (wide, high) = (Math.Min(image.Width, SideMax), Math.Min(height, SideMax));
        using var part = image.ExtractArea((image.Width - wide) / 2, (height - high) / 2, wide, high);
        using var gray = part.Colourspace(Enums.Interpretation.Bw);
        using var light = gray.ExtractBand(0);
        using var exact = light.Cast(Enums.BandFormat.Float);
        return exact.CopyMemory();
    }

    /// <summary>How unlike an encoded image is: (1 − SSIM) ÷ 2, 0 for the same.</summary>
    /// <param name="original">By <see cref="Brightness"/>.</param>
    /// <param name="encoded">What was made of the image.</param>
    /// <param name="height">Of the first frame.</param>
    public static double Dssim(Image original, byte[] encoded, int height)
    {
        var (readable, _) = ForeignFormats.Open(
            encoded, HeaderProbe.Read(encoded).Header!, Transform.None, framesUsed: 1);
        using var decoded = Image.NewFromBuffer(readable, access: Enums.Access.Sequential);
        using var found = Brightness(decoded, height);
        using var squares = original * original;
        using var foundSquares = found * found;
        using var products = original * found;
        using var all = original.Bandjoin(found, squares, foundSquares, products);
        using var means = all.Gaussblur(Sigma, precision: Enums.Precision.Float);
        return (1 - Ssim(means.WriteToMemory<float>())) / 2;
    }

    // For each pixel five means of what is around it: of both, of their squares, of their product.
    private static double Ssim(ReadOnlySpan<float> means)
    {
        var sum = 0.0;
        for (var at = 0; at < means.Length; at += 5)
        {
            double one = means[at], other = means[at + 1];
            var squares = (one * one) + (other * other);
            var spread = means[at + 2] + means[at + 3] - squares;
            var shared = means[at + 4] - (one * other);
            sum += ((2 * one * other) + MeansFloor) * ((2 * shared) + SpreadFloor)
                / ((squares + MeansFloor) * (spread + SpreadFloor));
        }
        return sum / (means.Length / 5);
    }
}
