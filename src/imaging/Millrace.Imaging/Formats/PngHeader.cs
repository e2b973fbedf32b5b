namespace Millrace.Imaging.Formats;

/// <summary>
/// Reads the IHDR chunk of a PNG, which must be its first. No other chunk is looked at, so bombs in text, profile or
/// animation chunks cost nothing here; an animated PNG counts as one frame, as libvips reads its default image alone.
/// </summary>
internal static class PngHeader
{
    private const int HeaderEnd = 33;
    private const int Signature = 8;
    private const int ChunkFrame = 12;
    private const int ChunksCap = 1024;
    private const double Scale = 100_000;

    /// <summary>Reads sides and interlacing.</summary>
    public static ProbeOutcome Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        if (reader.Length < HeaderEnd) return ProbeOutcome.CutShort(ImageFormat.Png);
        if (!reader.Holds(8, [0, 0, 0, 13, (byte)'I', (byte)'H', (byte)'D', (byte)'R']))
            return ProbeOutcome.Damaged("The PNG data does not begin with an IHDR chunk.");
        reader.TryUInt32(16, out var width);
        reader.TryUInt32(20, out var height);
        reader.TryByte(28, out var interlace);
        return interlace > 1
            ? ProbeOutcome.Damaged("The PNG header names an interlacing that does not exist.")
            : ProbeOutcome.Of(ImageFormat.Png, width, height, progressive: interlace == 1);
    }

    /// <summary>
    /// What chunks before the pixels say of colours; null where that is sRGB or nothing, or an ICC profile says it. Of
    /// several the latest standard counts: cICP, then iCCP, sRGB, and gAMA with cHRM.
    /// </summary>
    public static ColorCoding? Color(ReadOnlySpan<byte> bytes)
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
                return ColorCoding.Of(points, transfer);
            isTold |= TellsAll(kind);
            if (kind.SequenceEqual("gAMA"u8)) gamma = Raised(body) ?? gamma;
            if (kind.SequenceEqual("cHRM"u8)) primaries = Places(body);
            position += ChunkFrame + (long)size;
        }
        return isTold ? null : Corrected(gamma, primaries);
    }

    private static ColorCoding? Corrected(double gamma, Chromaticities? primaries) =>
        gamma == 0 ? null : ColorCoding.OfGamma(gamma, primaries);

    private static bool TellsAll(ReadOnlySpan<byte> kind) =>
        kind.SequenceEqual("iCCP"u8) || kind.SequenceEqual("sRGB"u8);

    private static double? Raised(ReadOnlySpan<byte> body) =>
        new ByteReader(body).TryUInt32(0, out var raised) ? raised / Scale : null;

    // White stands first.
    private static Chromaticities? Places(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        Span<double> places = stackalloc double[8];
        for (var i = 0; i < places.Length; i++)
        {
            // A y of 0 would be endlessly bright.
            if (!reader.TryUInt32(i * 4, out var place) || (place == 0 && i % 2 == 1)) return null;
            places[i] = place / Scale;
        }
        return new(places[2], places[3], places[4], places[5], places[6], places[7], places[0], places[1]);
    }
}
