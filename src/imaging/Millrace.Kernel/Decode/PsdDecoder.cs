using NetVips;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Decodes the flattened image that Photoshop stores in addition to the layers. Supports grayscale, indexed, RGB and
/// CMYK images with 1, 8 or 16 bits per channel.
/// </summary>
internal static class PsdDecoder
{
    private const int CmykChannels = 4;
    private const int PaletteColors = 256;
    private const string ProfileField = "icc-profile-data";

    /// <summary>Decodes a PSD to an uncompressed PNG, or to a TIFF if the image is CMYK.</summary>
    public static byte[] Decode(byte[] bytes)
    {
        var file = new PsdFile(bytes);
        var colors = file.Colors switch
        {
            PsdColorMode.Bitmap when file.Bits == 1 => 1,
            PsdColorMode.Gray or PsdColorMode.Duotone when file.Bits is 8 or 16 => 1,
            PsdColorMode.Indexed when file.Bits == 8 => 1,
            PsdColorMode.Rgb when file.Bits is 8 or 16 => 3,
            PsdColorMode.Cmyk when file.Bits == 8 => CmykChannels,
            _ => throw ImageDecodeException.Unsupported(
                "The PSD color mode or bit depth is not supported. Save it as RGB with 8 or 16 bits per channel."),
        };
        if (file.Channels < colors) throw ImageDecodeException.Damaged("PSD");
        return colors == CmykChannels ? DecodeCmykToTiff(file) : DecodeToPng(file, colors);
    }

    private static byte[] DecodeToPng(PsdFile file, int colors)
    {
        var hasAlpha = file.HasAlpha && file.Channels > colors && file.Colors is (PsdColorMode.Gray
            or PsdColorMode.Rgb);
        var channels = colors + (hasAlpha ? 1 : 0);
        using var png = new UncompressedPngWriter(
            file.Width, file.Height, file.Colors == PsdColorMode.Indexed ? 3 : channels, file.Bits == 16 ? 16 : 8,
            new EmbeddedMetadata { Profile = file.Profile });
        var row = new byte[png.RowBytes];
        var channel = new byte[file.RowBytes];
        for (var y = 0; y < file.Height; y++)
        {
            for (var i = 0; i < channels; i++)
            {
                file.Read(i, y, channel);
                CopyChannel(file, channel, row, i, channels);
            }
            if (hasAlpha && file.Bits == 8) Unmatte(row, channels);
            png.Add(row);
        }
        return png.Finish();
    }

    private static void CopyChannel(PsdFile file, ReadOnlySpan<byte> channel, Span<byte> row, int at, int channels)
    {
        if (file.Colors == PsdColorMode.Bitmap) ExpandBits(channel, row);
        else if (file.Colors == PsdColorMode.Indexed) ExpandPalette(file, channel, row);
        else Interleave(channel, row, at, channels, file.Bits / 8);
    }

    private static byte[] DecodeCmykToTiff(PsdFile file)
    {
        var pixels = new byte[(long)file.Width * file.Height * CmykChannels];
        var channel = new byte[file.RowBytes];
        for (var y = 0; y < file.Height; y++)
        {
            var row = pixels.AsSpan(y * file.Width * CmykChannels, file.Width * CmykChannels);
            for (var i = 0; i < CmykChannels; i++)
            {
                file.Read(i, y, channel);
                Interleave(channel, row, i, CmykChannels, 1);
            }
            // Photoshop stores CMYK inverted, with 255 meaning no ink.
            for (var i = 0; i < row.Length; i++) row[i] = (byte)~row[i];
        }
        using var image = Image.NewFromMemory(pixels, file.Width, file.Height, CmykChannels, Enums.BandFormat.Uchar);
        using var typed = image.Copy(interpretation: Enums.Interpretation.Cmyk);
        using var profiled = file.Profile is { } profile
            ? typed.Mutate(mutable => mutable.Set(GValue.BlobType, ProfileField, profile))
            : typed.Copy();
        return profiled.TiffsaveBuffer(compression: Enums.ForeignTiffCompression.None, keep: Enums.ForeignKeep.Icc);
    }

    private static void Interleave(ReadOnlySpan<byte> channel, Span<byte> row, int at, int channels, int bytes)
    {
        for (var (from, to) = (0, at * bytes); from < channel.Length; from += bytes, to += channels * bytes)
        {
            row[to] = channel[from];
            if (bytes == 2) row[to + 1] = channel[from + 1];
        }
    }

    // Expands 1-bit pixels to bytes. A set bit is black.
    private static void ExpandBits(ReadOnlySpan<byte> bits, Span<byte> row)
    {
        for (var x = 0; x < row.Length; x++) row[x] = (byte)((bits[x / 8] >> (7 - (x % 8)) & 1) == 1 ? 0 : 255);
    }

    private static void ExpandPalette(PsdFile file, ReadOnlySpan<byte> numbers, Span<byte> row)
    {
        for (var x = 0; x < numbers.Length; x++)
        {
            for (var i = 0; i < 3; i++) row[(x * 3) + i] = file.Palette[(i * PaletteColors) + numbers[x]];
        }
    }

    // Photoshop blends translucent pixels with white. This method reverses the blending.
    private static void Unmatte(Span<byte> row, int channels)
    {
        for (var at = 0; at < row.Length; at += channels)
        {
            var alpha = row[at + channels - 1];
            if (alpha is 0 or 255) continue;
            for (var i = 0; i < channels - 1; i++)
            {
                var color = ((row[at + i] - 255 + alpha) * 255 + (alpha / 2)) / alpha;
                row[at + i] = (byte)Math.Clamp(color, 0, 255);
            }
        }
    }
}
