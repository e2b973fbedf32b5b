using Millrace.Kernel.Decode;
using NetVips;

namespace Millrace.Kernel.Encode;

/// <summary>
/// Measures the structural similarity (SSIM, Wang et al. 2004) of the luminance of two images. Only the central 1,000 ×
/// 1,000 pixels of the first frame are compared, because a quality search runs several comparisons.
/// </summary>
internal static class Similarity
{
    private const int SideMax = 1_000;
    private const double Sigma = 1.5;
    private const double MeansFloor = 0.01 * byte.MaxValue * 0.01 * byte.MaxValue;
    private const double SpreadFloor = 0.03 * byte.MaxValue * 0.03 * byte.MaxValue;

    /// <summary>Extracts the luminance region that <see cref="ComputeDssim"/> compares.</summary>
    /// <param name="image">The image. Its pixels are read once.</param>
    /// <param name="height">The height of the first frame.</param>
    public static Image ExtractLuminance(Image image, int height)
    {
        var (wide, high) = (Math.Min(image.Width, SideMax), Math.Min(height, SideMax));
        using var part = image.ExtractArea((image.Width - wide) / 2, (height - high) / 2, wide, high);
        using var gray = part.Colourspace(Enums.Interpretation.Bw);
        using var light = gray.ExtractBand(0);
        using var exact = light.Cast(Enums.BandFormat.Float);
        return exact.CopyMemory();
    }

    /// <summary>Computes the structural dissimilarity, (1 − SSIM) / 2, which is 0 for identical images.</summary>
    /// <param name="original">The luminance of the original, from <see cref="ExtractLuminance"/>.</param>
    /// <param name="encoded">The encoded image to compare with the original.</param>
    /// <param name="height">The height of the first frame.</param>
    public static double ComputeDssim(Image original, byte[] encoded, int height)
    {
        DecoderWarnings.Save();
        using var file = ExternalCodecs.Open(SourceFile.Probe(encoded), framesUsed: 1);
        using var decoded = file.AddPixels(Image.NewFromBuffer(file.Bytes, access: Enums.Access.Sequential));
        using var found = ExtractLuminance(decoded, height);
        using var squares = original * original;
        using var foundSquares = found * found;
        using var products = original * found;
        using var all = original.Bandjoin(found, squares, foundSquares, products);
        using var means = all.Gaussblur(Sigma, precision: Enums.Precision.Float);
        return (1 - ComputeSsim(means.WriteToMemory<float>())) / 2;
    }

    // The input has five local means per pixel: x, y, x², y² and xy, where x and y are the two images.
    private static double ComputeSsim(ReadOnlySpan<float> means)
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
