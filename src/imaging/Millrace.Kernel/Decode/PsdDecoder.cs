using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Decodes a Photoshop document from its flattened image, or from its layers if it has none. Supports grayscale,
/// indexed, RGB and CMYK images with 1, 8 or 16 bits per channel.
/// </summary>
internal static class PsdDecoder
{
    private const int CmykChannels = 4;

    /// <summary>Decodes a PSD to pixels, or to an 8-bit TIFF if the image is CMYK.</summary>
    public static SourceFile Decode(byte[] bytes)
    {
        var file = new PsdFile(bytes);
        var colors = CountColorChannels(file);
        // Photoshop does not allow layers in bitmap and indexed documents.
        if (file.HasFlattenedImage || file.Colors is PsdColorMode.Bitmap or PsdColorMode.Indexed)
            return Write(file, new PsdFlattenedImage(file, colors));
        using var compositor = new PsdCompositor(file, colors);
        return Write(file, compositor);
    }

    private static int CountColorChannels(PsdFile file) => (file.Colors, file.Bits) switch
    {
        (PsdColorMode.Bitmap, 1) or (PsdColorMode.Indexed, 8) => 1,
        (PsdColorMode.Gray or PsdColorMode.Duotone, 8 or 16) => 1,
        (PsdColorMode.Rgb, 8 or 16) => 3,
        (PsdColorMode.Cmyk, 8 or 16) => CmykChannels,
        _ => throw ImageDecodeException.Unsupported(
            "The PSD color mode or bit depth is not supported. Save it as RGB with 8 or 16 bits per channel."),
    };

    private static SourceFile Write(PsdFile file, IPsdRows rows)
    {
        if (file.Colors == PsdColorMode.Cmyk) return SourceFile.Probe(WriteCmykTiff(file, rows));
        return SourceFile.FromRows(
            file.Width, file.Height, rows.Channels, Math.Max(8, file.Bits), new() { Profile = file.Profile },
            (_, row) => rows.Read(row));
    }

    private static byte[] WriteCmykTiff(PsdFile file, IPsdRows rows)
    {
        var (channels, sampleBytes) = (rows.Channels, file.Bits / 8);
        var pixels = new byte[(long)file.Width * file.Height * channels];
        var row = new byte[(long)file.Width * channels * sampleBytes];
        for (var (y, to) = (0, 0); y < file.Height; y++)
        {
            rows.Read(row);
            for (var from = 0; from < row.Length; from += channels * sampleBytes)
            {
                // Photoshop stores CMYK inverted, with 255 meaning no ink.
                for (var i = 0; i < CmykChannels; i++) pixels[to++] = (byte)~row[from + (i * sampleBytes)];
                if (channels > CmykChannels) pixels[to++] = row[from + (CmykChannels * sampleBytes)];
            }
        }
        using var image = Image.NewFromMemory(pixels, file.Width, file.Height, channels, Enums.BandFormat.Uchar);
        using var typed = image.Copy(interpretation: Enums.Interpretation.Cmyk);
        using var profiled = file.Profile is { } profile ? Colors.WithProfile(typed, profile) : typed.Copy();
        return profiled.TiffsaveBuffer(compression: Enums.ForeignTiffCompression.None, keep: Enums.ForeignKeep.Icc);
    }
}
