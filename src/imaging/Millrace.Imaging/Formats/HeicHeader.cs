namespace Millrace.Imaging.Formats;

/// <summary>
/// Tells a HEIC by the brands of HEVC. Its sides stand where an AVIF states them; as decoders believe the coded
/// pictures' own headers, those are looked at too.
/// </summary>
internal static class HeicHeader
{
    private const int BoxesCap = 1024;
    private const int CodedCap = 256;

    // A tile may reach past the picture: phones' have 512 a side, others up to 2,048.
    private const long TilePixelsMax = 2_048 * 2_048;

    /// <summary>Whether the file type box names a brand of HEVC stills or sequences, or of HEIF in general.</summary>
    public static bool Recognises(ReadOnlySpan<byte> bytes) =>
        AvifHeader.NamesBrand(bytes, "heicheixheimheishevchevxhevmhevsmif1msf1"u8);

    /// <summary>Reads the sides of the primary item.</summary>
    public static ProbeOutcome Read(ReadOnlySpan<byte> bytes)
    {
        var outcome = AvifHeader.Read(bytes, ImageFormat.Heic);
        return outcome.Header is { } header && LargestCoded(bytes) > Math.Max(header.PixelsPerFrame * 2, TilePixelsMax)
            ? ProbeOutcome.Damaged("The HEIC header claims fewer pixels than are coded.")
            : outcome;
    }

    /// <summary>Pixels of the largest picture that a decoder's settings speak of; 0 when there are none.</summary>
    private static long LargestCoded(ReadOnlySpan<byte> bytes)
    {
        var walk = new BoxWalk(bytes, BoxesCap);
        while (walk.TryNext(out var box))
        {
            if (!box.Is("meta"u8)) continue;
            var rest = box.Body;
            var largest = 0L;
            for (var i = 0; i < CodedCap && rest.IndexOf("hvcC"u8) is >= 0 and var at; i++)
            {
                rest = rest[(at + 4)..];
                largest = Math.Max(largest, HevcSides.Pixels(rest));
            }
            return largest;
        }
        return 0;
    }
}
