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

    // Photographs do not compress this well. Alpha is not counted, because it is mostly flat.
    private const double GraphicBytesPerSampleMax = 0.25;

    /// <summary>Encodes an image with the filter setting that is expected to give the smaller file.</summary>
    /// <param name="image">An image in memory.</param>
    /// <param name="encode">Encodes an image with the given filters, with or without its metadata.</param>
    /// <param name="encodePhoto">Encodes the image with filters.</param>
    public static byte[] Encode(
        Image image, Func<Image, Enums.ForeignPngFilter, bool, byte[]> encode, Func<byte[]> encodePhoto)
    {
        var rows = Math.Max(StripRowsMin, image.Height / RowsPerSampledRow / Strips);
        if (image.Height > 2 * rows * Strips)
        {
            using var sample = Sample(image, rows);
            var size = encode(sample, Enums.ForeignPngFilter.All, false).Length;
            if (size >= SampleRatioMax * encode(sample, Enums.ForeignPngFilter.None, false).Length)
                return encode(image, Enums.ForeignPngFilter.None, true);
            if (IsPhoto(sample, size)) return encodePhoto();
        }
        // A sample is reliable only for a photograph. Graphics are encoded both ways, so that they never grow.
        var filtered = encode(image, Enums.ForeignPngFilter.All, true);
        var plain = encode(image, Enums.ForeignPngFilter.None, true);
        return filtered.Length < plain.Length ? filtered : plain;
    }

    private static bool IsPhoto(Image image, int bytes) =>
        bytes > GraphicBytesPerSampleMax * image.Width * image.Height * (image.Bands - (image.HasAlpha() ? 1 : 0));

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
