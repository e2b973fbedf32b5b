using Millrace.Imaging.Transforms;
using Millrace.Kernel.Pixels;

namespace Millrace.Kernel.Encode;

/// <summary>Finds a quality by trying, half of what is left each time: at most 8 encodings for each aim.</summary>
internal static class QualityChoice
{
    /// <summary>Encodes as <see cref="AutoQuality"/> and <see cref="Transform.BytesMax"/> want it.</summary>
    /// <param name="picture">With pixels that are read several times.</param>
    /// <param name="transform">What is wanted.</param>
    /// <param name="range">Qualities to choose from where the transform does not say.</param>
    /// <param name="quality">That to begin with where none is chosen.</param>
    /// <param name="encode">Encodes with a quality.</param>
    public static byte[] Encode(
        Picture picture, Transform transform, (int Min, int Max) range, int quality, Func<int, byte[]> encode)
    {
        var best = transform.AutoQuality switch
        {
            null => new Tried(quality, encode(quality)),
            { Measure: QualityMeasure.Size } auto => OfSize(encode, auto, range),
            { } auto => Alike(encode, auto, range, picture),
        };
        return transform.BytesMax is { } bytesMax ? Fitting(encode, 1, best, bytesMax).Bytes : best.Bytes;
    }

    private static Tried OfSize(Func<int, byte[]> encode, AutoQuality wanted, (int Min, int Max) range)
    {
        var high = wanted.Max ?? Math.Max(range.Max, wanted.Min ?? 1);
        var low = wanted.Min ?? Math.Min(range.Min, high);
        return Fitting(encode, low, new Tried(high, encode(high)), (int)wanted.Target);
    }

    // The highest quality that fits; the lowest where none does.
    private static Tried Fitting(Func<int, byte[]> encode, int min, Tried highest, int bytesMax)
    {
        var last = highest;
        if (last.Bytes.Length <= bytesMax) return last;
        Tried? fitting = null;
        var (low, high) = (min, highest.Quality - 1);
        while (low <= high)
        {
            var middle = (low + high) / 2;
            last = new Tried(middle, encode(middle));
            if (last.Bytes.Length <= bytesMax) (fitting, low) = (last, middle + 1);
            else high = middle - 1;
        }
        return fitting ?? last;
    }

    // The lowest quality that is as like as wanted, or as near to that as need be.
    private static Tried Alike(Func<int, byte[]> encode, AutoQuality wanted, (int Min, int Max) range, Picture picture)
    {
        using var original = Similarity.Brightness(picture.Image, picture.Height);
        var high = wanted.Max ?? Math.Max(range.Max, wanted.Min ?? 1);
        var low = wanted.Min ?? Math.Min(range.Min, high);
        Tried? alike = null;
        while (low <= high)
        {
            var middle = (low + high) / 2;
            var last = new Tried(middle, encode(middle));
            var unlike = Similarity.Dssim(original, last.Bytes, picture.Height);
            if (Math.Abs(unlike - (double)wanted.Target) <= (double)wanted.Error) return last;
            if (unlike < (double)wanted.Target) (alike, high) = (last, middle - 1);
            else if (middle == high) return alike ?? last;
            else low = middle + 1;
        }
        return alike!.Value;
    }

    private readonly record struct Tried(int Quality, byte[] Bytes);
}
