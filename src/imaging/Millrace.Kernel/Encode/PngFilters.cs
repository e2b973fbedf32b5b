using System.Runtime.InteropServices;
using NetVips;

namespace Millrace.Kernel.Encode;

/// <summary>
/// Decides whether to encode a PNG with row filters, which store the difference between neighboring pixels. Filters
/// shrink photographs and gradients by 15% to 60%, but enlarge text and flat graphics, so both variants are tried.
/// </summary>
internal static class PngFilters
{
    private const int Strips = 4;
    private const int StripRowsMin = 8;
    private const int RowsPerSampledRow = 16;

    // A sample lacks the repetitions between distant rows, which favor unfiltered data. Filters must win clearly.
    private const double SampleRatioMax = 0.93;

    // If the sample shrinks by this much, the unfiltered image is not tried.
    private const double CertainRatioMax = 0.87;

    // A large image that compresses this well takes long to encode, and only a few kilobytes are at stake.
    private const double FlatBytesPerSampleMax = 0.02;
    private const int FlatPixelsMin = 200_000;

    // Photographs do not compress this well. Alpha is not counted, because it is mostly flat.
    private const double GraphicBytesPerSampleMax = 0.25;

    /// <summary>Encodes an image with the filter setting that is expected to give the smaller file.</summary>
    /// <param name="image">An image in memory.</param>
    /// <param name="encode">Encodes an image with the given filters, with or without its metadata.</param>
    /// <param name="encodeQuickly">Encodes the image with filters and a shortcut, or returns null.</param>
    public static byte[] Encode(
        Image image, Func<Image, Enums.ForeignPngFilter, bool, byte[]> encode,
        Func<PngContent, byte[]?> encodeQuickly)
    {
        if (EncodeAsSampled(image, encode, encodeQuickly) is { } sampled) return sampled;
        // Other graphics are encoded both ways, so that they never grow.
        var filtered = encode(image, Enums.ForeignPngFilter.All, true);
        var plain = encode(image, Enums.ForeignPngFilter.None, true);
        return filtered.Length < plain.Length ? filtered : plain;
    }

    // Returns null if the image is too small for a sample, or if the sample is not conclusive.
    private static byte[]? EncodeAsSampled(
        Image image, Func<Image, Enums.ForeignPngFilter, bool, byte[]> encode,
        Func<PngContent, byte[]?> encodeQuickly)
    {
        var rows = Math.Max(StripRowsMin, image.Height / RowsPerSampledRow / Strips);
        if (image.Height <= 2 * rows * Strips) return null;
        using var sample = Sample(image, rows);
        double size = encode(sample, Enums.ForeignPngFilter.All, false).Length;
        var density = size / CountColorSamples(sample);
        if (IsLargeAndFlat(image, density) && encodeQuickly(PngContent.Flat) is { } flat) return flat;
        var ratio = size / encode(sample, Enums.ForeignPngFilter.None, false).Length;
        if (ratio >= SampleRatioMax) return encode(image, Enums.ForeignPngFilter.None, true);
        var content = density > GraphicBytesPerSampleMax ? PngContent.Photo : PngContent.Gradient;
        if (content == PngContent.Gradient && ratio >= CertainRatioMax) return null;
        return encodeQuickly(content) ?? encode(image, Enums.ForeignPngFilter.All, true);
    }

    private static double CountColorSamples(Image image) =>
        (double)image.Width * image.Height * (image.Bands - (image.HasAlpha() ? 1 : 0));

    private static bool IsLargeAndFlat(Image image, double density) =>
        density < FlatBytesPerSampleMax && (long)image.Width * image.Height >= FlatPixelsMin;

    // Copies evenly spaced horizontal strips. Joining them with libvips takes longer than encoding an icon.
    private static Image Sample(Image image, int rows)
    {
        using var region = Region.New(image);
        var (step, strips) = (image.Height / Strips, new List<byte>());
        for (var i = 0; i < Strips; i++)
            strips.AddRange(region.Fetch(0, (i * step) + ((step - rows) / 2), image.Width, rows));
        using var sample = Image.NewFromMemoryCopy<byte>(
            CollectionsMarshal.AsSpan(strips), image.Width, Strips * rows, image.Bands, image.Format);
        return sample.Copy(interpretation: image.Interpretation);
    }
}

/// <summary>The kinds of image for which a faster compression costs few bytes.</summary>
internal enum PngContent
{
    Photo,
    Gradient,
    Flat,
}
