using static Millrace.Imaging.Formats.Png.PngChunks;

namespace Millrace.Imaging.Formats.Png;

/// <summary>
/// Reads the IHDR chunk, which must be the first chunk of a PNG, and the color chunks. Nothing is decompressed, so
/// decompression bombs in text, profile or animation chunks have no effect here. Frames are counted by
/// <see cref="AnimatedPngHeader"/>.
/// </summary>
internal static class PngHeader
{
    private const int HeaderEnd = 33;
    private const double Scale = 100_000;

    /// <summary>Reads the dimensions and the interlace method.</summary>
    public static Result<ImageHeader, ProbeError> Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        if (reader.Length < HeaderEnd) return ProbeError.Truncated(ImageFormat.Png);
        if (!reader.MatchesAt(8, [0, 0, 0, 13, (byte)'I', (byte)'H', (byte)'D', (byte)'R']))
            return ProbeError.Damaged("The PNG file does not begin with an IHDR chunk.");
        reader.TryUInt32(16, out var width);
        reader.TryUInt32(20, out var height);
        reader.TryByte(28, out var interlace);
        return interlace > 1
            ? ProbeError.Damaged("The PNG header specifies an invalid interlace method.")
            : ImageHeader.Create(ImageFormat.Png, width, height, progressive: interlace == 1);
    }

    /// <summary>
    /// Reads the color encoding from the chunks before the pixel data. Returns null if the ICC profile applies, or
    /// sRGB in a file without one. The order of precedence is cICP, iCCP, sRGB, and then gAMA with cHRM.
    /// </summary>
    public static ColorDescription? ReadColor(ReadOnlySpan<byte> bytes)
    {
        var hasProfile = !FindInHeader(bytes, "iCCP"u8).IsEmpty;
        if (ReadCodePoints(FindInHeader(bytes, "cICP"u8)) is { } coding)
            return coding == ColorDescription.Srgb && !hasProfile ? null : coding;
        if (hasProfile || !FindInHeader(bytes, "sRGB"u8).IsEmpty) return null;
        return ReadGamma(FindInHeader(bytes, "gAMA"u8)) is { } gamma
            ? ColorDescription.FromGamma(gamma, ReadChromaticities(FindInHeader(bytes, "cHRM"u8)))
            : null;
    }

    // Browsers ignore a chunk with reserved or unspecified code points, and one that does not declare full-range RGB.
    private static ColorDescription? ReadCodePoints(ReadOnlySpan<byte> body) =>
        body is [(1 or (>= 4 and <= 12) or 22) and var primaries, (1 or (>= 4 and <= 18)) and var transfer, 0, 1]
            ? ColorDescription.FromCodePoints(primaries, transfer) ?? ColorDescription.Srgb
            : null;

    private static double? ReadGamma(ReadOnlySpan<byte> body) =>
        new ByteReader(body).TryUInt32(0, out var raised) ? raised / Scale : null;

    // The cHRM chunk stores the white point first.
    private static Chromaticities? ReadChromaticities(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        Span<double> places = stackalloc double[8];
        for (var i = 0; i < places.Length; i++)
        {
            // A y coordinate of 0 would cause a division by zero in the conversion to XYZ.
            if (!reader.TryUInt32(i * 4, out var place) || (place == 0 && i % 2 == 1)) return null;
            places[i] = place / Scale;
        }
        return new(places[2], places[3], places[4], places[5], places[6], places[7], places[0], places[1]);
    }
}
