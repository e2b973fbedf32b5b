using Millrace.Imaging.Transforms;
using Millrace.Kernel.Pixels;

namespace Millrace.Kernel.Encode;

/// <summary>Selects the encoding quality by binary search, with at most 8 encodings per target.</summary>
internal static class QualitySearch
{
    /// <summary>
    /// Encodes an image to meet the <see cref="AutoQuality"/> and <see cref="Transform.BytesMax"/> targets.
    /// </summary>
    /// <param name="picture">An image in memory, because its pixels are read several times.</param>
    /// <param name="range">The default quality range, used if the transform does not specify one.</param>
    /// <param name="quality">The initial quality if automatic quality is not requested.</param>
    /// <param name="encode">Encodes the image at a given quality.</param>
    public static EncodedImage Encode(
        WorkingImage picture, Transform transform, (int Min, int Max) range, int quality,
        Func<int, EncodedImage> encode)
    {
        var best = transform.AutoQuality switch
        {
            null => new EncodedCandidate(quality, encode(quality)),
            { Measure: QualityMeasure.Size } auto => SearchBySize(encode, auto, range),
            { } auto => SearchBySimilarity(encode, auto, range, picture),
        };
        return transform.BytesMax is { } bytesMax ? FitToSize(encode, 1, best, bytesMax).Image : best.Image;
    }

    private static EncodedCandidate SearchBySize(
        Func<int, EncodedImage> encode, AutoQuality goal, (int Min, int Max) range)
    {
        var high = goal.Max ?? Math.Max(range.Max, goal.Min ?? 1);
        var low = goal.Min ?? Math.Min(range.Min, high);
        return FitToSize(encode, low, new EncodedCandidate(high, encode(high)), (int)goal.Target);
    }

    // Finds the highest quality that fits the size limit. Falls back to the lowest quality.
    private static EncodedCandidate FitToSize(
        Func<int, EncodedImage> encode, int min, EncodedCandidate highest, int bytesMax)
    {
        var last = highest;
        if (last.Image.Bytes.Length <= bytesMax) return last;
        EncodedCandidate? fitting = null;
        var (low, high) = (min, highest.Quality - 1);
        while (low <= high)
        {
            var middle = (low + high) / 2;
            last = new EncodedCandidate(middle, encode(middle));
            if (last.Image.Bytes.Length <= bytesMax) (fitting, low) = (last, middle + 1);
            else high = middle - 1;
        }
        return fitting ?? last;
    }

    // Finds the lowest quality that meets the DSSIM target, stopping early at a result within the tolerance.
    private static EncodedCandidate SearchBySimilarity(
        Func<int, EncodedImage> encode, AutoQuality goal, (int Min, int Max) range, WorkingImage picture)
    {
        using var original = Similarity.ExtractLuminance(picture.Image, picture.Height);
        var high = goal.Max ?? Math.Max(range.Max, goal.Min ?? 1);
        var low = goal.Min ?? Math.Min(range.Min, high);
        EncodedCandidate? alike = null;
        while (low <= high)
        {
            var middle = (low + high) / 2;
            var last = new EncodedCandidate(middle, encode(middle));
            var unlike = Similarity.ComputeDssim(original, last.Image.Bytes, picture.Height);
            if (Math.Abs(unlike - (double)goal.Target) <= (double)goal.Error) return last;
            if (unlike < (double)goal.Target) (alike, high) = (last, middle - 1);
            else if (middle == high) return alike ?? last;
            else low = middle + 1;
        }
        return alike!.Value;
    }

    private readonly record struct EncodedCandidate(int Quality, EncodedImage Image);
}
