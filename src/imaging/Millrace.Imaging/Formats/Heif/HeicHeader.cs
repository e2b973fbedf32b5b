namespace Millrace.Imaging.Formats.Heif;

/// <summary>
/// Reads the header of a HEIC, which declares its dimensions in the same way as AVIF. The HEVC parameter sets are also
/// checked, because decoders use those instead of the container's dimensions.
/// </summary>
internal static class HeicHeader
{
    private const int BoxesCap = 1024;
    private const int ConfigurationsCap = 256;

    // A tile may extend beyond the image. Phones use 512-pixel tiles, and other encoders use up to 2,048.
    private const long TilePixelsMax = 2_048 * 2_048;

    /// <summary>
    /// Returns whether the file type box lists an HEVC image or sequence brand, or a generic HEIF brand.
    /// </summary>
    public static bool Matches(ReadOnlySpan<byte> bytes) =>
        AvifHeader.HasBrand(bytes, "heicheixheimheishevchevxhevmhevsmif1msf1"u8);

    /// <summary>Reads the dimensions of the primary item.</summary>
    public static Result<ImageHeader, ProbeError> Read(ReadOnlySpan<byte> bytes)
    {
        var outcome = AvifHeader.Read(bytes, ImageFormat.Heic);
        return outcome.Value is { } header
            && GetMaxEncodedPixels(bytes) > Math.Max(header.PixelsPerFrame * 2, TilePixelsMax)
            ? ProbeError.Damaged("The HEIC header declares fewer pixels than the encoded image contains.")
            : outcome;
    }

    /// <summary>
    /// Returns the largest pixel count in any decoder configuration (hvcC box), or 0 if there is none.
    /// </summary>
    private static long GetMaxEncodedPixels(ReadOnlySpan<byte> bytes)
    {
        var walk = new BoxReader(bytes, BoxesCap);
        while (walk.TryReadNext(out var box))
        {
            if (!box.Is("meta"u8)) continue;
            var rest = box.Body;
            var largest = 0L;
            for (var i = 0; i < ConfigurationsCap && rest.IndexOf("hvcC"u8) is >= 0 and var at; i++)
            {
                rest = rest[(at + 4)..];
                largest = Math.Max(largest, HevcParameterSet.ReadPixelCount(rest));
            }
            return largest;
        }
        return 0;
    }
}
