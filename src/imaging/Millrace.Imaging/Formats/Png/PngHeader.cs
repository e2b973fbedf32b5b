namespace Millrace.Imaging.Formats.Png;

/// <summary>
/// Reads the IHDR chunk, which must be the first chunk of a PNG, and the color chunks. Nothing is decompressed, so
/// decompression bombs in text, profile or animation chunks have no effect here. Frames are counted by
/// <see cref="AnimatedPngHeader"/>.
/// </summary>
internal static class PngHeader
{
    private const int HeaderEnd = 33;
    private const int Signature = 8;
    private const int ChunkOverhead = 12;
    private const int ChunksCap = 1024;
    private const double Scale = 100_000;

    /// <summary>Reads the dimensions and the interlace method.</summary>
    public static ProbeOutcome Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        if (reader.Length < HeaderEnd) return ProbeOutcome.Truncated(ImageFormat.Png);
        if (!reader.MatchesAt(8, [0, 0, 0, 13, (byte)'I', (byte)'H', (byte)'D', (byte)'R']))
            return ProbeOutcome.Damaged("The PNG file does not begin with an IHDR chunk.");
        reader.TryUInt32(16, out var width);
        reader.TryUInt32(20, out var height);
        reader.TryByte(28, out var interlace);
        return interlace > 1
            ? ProbeOutcome.Damaged("The PNG header specifies an invalid interlace method.")
            : ProbeOutcome.Create(ImageFormat.Png, width, height, progressive: interlace == 1);
    }

    /// <summary>
    /// Reads the color encoding from the chunks before the pixel data. Returns null if the encoding is sRGB,
    /// unspecified, or defined by an ICC profile. The order of precedence is cICP, iCCP, sRGB, and then gAMA with cHRM.
    /// </summary>
    public static ColorDescription? ReadColor(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        var isTold = false;
        double gamma = 0;
        Chromaticities? primaries = null;
        long position = Signature;
        for (var chunk = 0; chunk < ChunksCap && reader.TryUInt32(position, out var size); chunk++)
        {
            var kind = reader.Slice(position + 4, 4);
            var body = reader.Slice(position + 8, size);
            if (kind.SequenceEqual("IDAT"u8)) break;
            if (kind.SequenceEqual("cICP"u8) && body is [var points, var transfer, ..])
                return ColorDescription.FromCodePoints(points, transfer);
            isTold |= OverridesGamma(kind);
            if (kind.SequenceEqual("gAMA"u8)) gamma = ReadGamma(body) ?? gamma;
            if (kind.SequenceEqual("cHRM"u8)) primaries = ReadChromaticities(body);
            position += ChunkOverhead + (long)size;
        }
        return isTold ? null : CreateGammaEncoding(gamma, primaries);
    }

    private static ColorDescription? CreateGammaEncoding(double gamma, Chromaticities? primaries) =>
        gamma == 0 ? null : ColorDescription.FromGamma(gamma, primaries);

    private static bool OverridesGamma(ReadOnlySpan<byte> kind) =>
        kind.SequenceEqual("iCCP"u8) || kind.SequenceEqual("sRGB"u8);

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
