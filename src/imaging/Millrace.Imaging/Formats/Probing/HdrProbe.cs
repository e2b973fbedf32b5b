using System.Globalization;
using Millrace.Imaging.Formats.Heif;
using Millrace.Imaging.Formats.Jpeg;
using Millrace.Imaging.Formats.Png;
using Millrace.Imaging.Formats.Tiff;
using Millrace.Imaging.Formats.Video;
using Millrace.Imaging.Formats.Xmp;

namespace Millrace.Imaging.Formats.Probing;

/// <summary>Detects high dynamic range in the metadata of an image.</summary>
public static class HdrProbe
{
    /// <summary>The type of the auxiliary image in which an iPhone stores its gain map.</summary>
    public const string AppleType = "urn:com:apple:photo:2020:aux:hdrgainmap";

    private const ushort HeadroomTag = 33;
    private const ushort GainTag = 48;
    private const int NoteHeaderBytes = 14;
    private const int HeadroomMax = 1024;

    private static ReadOnlySpan<byte> AppleHeadroom => ":HDRGainMapHeadroom"u8;

    private static ReadOnlySpan<byte> AppleVersion => "HDRGainMap:HDRGainMapVersion"u8;

    public static HdrKind Detect(ReadOnlySpan<byte> bytes, ImageFormat format) => format switch
    {
        ImageFormat.Jpeg when HasGainMap(bytes) => HdrKind.GainMap,
        ImageFormat.Avif or ImageFormat.Heic when AvifHeader.ReadColor(bytes) is { IsHdr: true } => HdrKind.Curve,
        ImageFormat.Avif or ImageFormat.Heic when HeifItems.FindIds(bytes, "tmap"u8).Count > 0
            || HeifItems.FindBox(bytes, "iprp"u8).IndexOf("aux:hdrgainmap"u8) >= 0 => HdrKind.GainMap,
        ImageFormat.Png when PngHeader.ReadColor(bytes) is { IsHdr: true } => HdrKind.Curve,
        _ when format.IsVideo() && VideoProbe.ReadTrack(bytes) is { MayBeHdr: true } => HdrKind.Curve,
        _ => HdrKind.None,
    };

    /// <summary>Returns the end of an iPhone's JPEG file, from its gain map, or an empty span.</summary>
    public static ReadOnlySpan<byte> FindAppleGainMap(ReadOnlySpan<byte> jpeg) =>
        jpeg.LastIndexOf(AppleVersion) is > 0 and var at
        && jpeg[..at].LastIndexOf<byte>([0xFF, 0xD8, 0xFF]) is > 0 and var start
            ? jpeg[start..]
            : [];

    /// <summary>
    /// Returns the binary logarithm of the largest gain in an iPhone's gain map, or null if the file does not say.
    /// </summary>
    public static double? ReadAppleStops(ReadOnlySpan<byte> file) => ReadStopsInXmp(file) ?? ReadStopsInNote(file);

    // The property is a factor.
    private static double? ReadStopsInXmp(ReadOnlySpan<byte> file)
    {
        for (var scanner = new XmpScanner(file); scanner.MoveNext();)
        {
            if (!scanner.Name.EndsWith(AppleHeadroom)) continue;
            var isNumber = double.TryParse(file[scanner.Value], CultureInfo.InvariantCulture, out var gain);
            return isNumber && gain is >= 1 and <= HeadroomMax ? Math.Log2(gain) : null;
        }
        return null;
    }

    // Apple publishes the formula, whose inputs are two tags of the maker note.
    private static double? ReadStopsInNote(ReadOnlySpan<byte> file)
    {
        if (file.IndexOf("Apple iOS\0\0\x01MM"u8) is not (>= 0 and var start)) return null;
        var note = new ByteReader(file[start..]);
        var gain = Math.Max(0, ReadFraction(note, GainTag) ?? 0);
        return (ReadFraction(note, HeadroomTag), gain) switch
        {
            (null, _) => null,
            ( < 1, <= 0.01) => 1.8 - (20 * gain),
            ( < 1, _) => 1.601 - (0.101 * gain),
            (_, <= 0.01) => 3 - (70 * gain),
            _ => 2.303 - (0.303 * gain),
        };
    }

    // Only the gain map itself has to be marked, and it follows the main image.
    private static bool HasGainMap(ReadOnlySpan<byte> jpeg) =>
        !JpegSegments.Find(jpeg, JpegSegments.App2, JpegSegments.IndexName).IsEmpty
        && (jpeg.IndexOf(JpegSegments.GainMapName) >= 0 || jpeg.IndexOf("ns.adobe.com/hdr-gain-map/"u8) >= 0
            || jpeg.IndexOf(AppleVersion) >= 0);

    // The fractions of the note are signed.
    private static double? ReadFraction(ByteReader note, ushort tag)
    {
        if (TiffDirectory.FindEntry(note, NoteHeaderBytes, tag) is not { } entry) return null;
        note.TryUInt32(entry.Start, out var numerator);
        note.TryUInt32(entry.Start + 4, out var denominator);
        return denominator == 0 ? null : (double)(int)numerator / (int)denominator;
    }
}
