using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Jpeg;

namespace Millrace.Imaging.Privacy;

/// <summary>Overwrites whole segments of a JPEG file, and the images and videos that follow its end.</summary>
internal static class JpegEraser
{
    private const byte App0 = 0xE0;
    private const byte App13 = 0xED;
    private const byte App15 = 0xEF;
    private const byte Comment = 0xFE;

    // Programs split Photoshop resources into segments of at least this size.
    private const int SplitSegmentBytesMin = 32_000;

    // The segments that affect the display (AROT is Apple's HDR curve), and those that other erasers filter.
    private static readonly byte[][] KnownSegments =
    [
        "JFIF\0"u8.ToArray(), "ICC_PROFILE\0"u8.ToArray(), "Adobe"u8.ToArray(), "AROT\0"u8.ToArray(),
        JpegSegments.IndexName.ToArray(), JpegSegments.GainMapName.ToArray(),
        "Exif\0"u8.ToArray(), JpegSegments.XmpName.ToArray(), "Photoshop 3.0\0"u8.ToArray(),
    ];

    private static ReadOnlySpan<byte> Signature => [0xFF, 0xD8, 0xFF];

    public static void Erase(Span<byte> file, MetadataParts parts)
    {
        EraseExtendedXmp(file);
        if (!parts.HasFlag(MetadataParts.Previews) || !file.StartsWith(Signature)) return;
        var trailer = file[EraseSegments(file, parts)..];
        while (trailer.Find(Signature) is >= 0 and var start)
        {
            var image = trailer.Slice(start, EraseSegments(trailer[start..], parts));
            trailer[..start].Clear();
            if (!IsGainMap(image)) image.Clear();
            trailer = trailer[(start + image.Length)..];
        }
        trailer.Clear();
    }

    // A property of extended XMP can span JPEG segments, so the segments are erased completely.
    private static void EraseExtendedXmp(Span<byte> file)
    {
        var signature = "http://ns.adobe.com/xmp/extension/\0"u8;
        for (var at = file.Find(signature); at >= 0; at = file.Find(signature, at + 1))
        {
            if (file.Within(at - 4, 4) is [0xFF, 0xE1, var high, var low])
                file.Within(at, (high << 8) + low - 2).Clear();
        }
    }

    // Returns the length of the image.
    private static int EraseSegments(Span<byte> image, MetadataParts parts)
    {
        var position = 2;
        while (JpegHeader.NextMarker(image, ref position) is { } marker)
        {
            if (marker == JpegHeader.EndOfImage) return position;
            if (JpegHeader.IsStandaloneMarker(marker)) continue;
            var end = JpegHeader.SkipSegment(new ByteReader(image), position);
            var body = image.Within(position + 2, end - position - 2);
            if (IsErased(marker, body, parts)) body.Clear();
            position = end;
        }
        return image.Length;
    }

    // Vendors' segments and content credentials contain previews, so even a policy that keeps metadata erases them.
    private static bool IsErased(byte marker, ReadOnlySpan<byte> body, MetadataParts parts)
    {
        if (marker == Comment) return parts.HasFlag(MetadataParts.Details);
        if (marker is < App0 or > App15) return false;
        if (marker == App13) return !IsCompletePhotoshopBlock(body);
        foreach (var name in KnownSegments)
        {
            if (body.StartsWith(name)) return false;
        }
        return true;
    }

    // Erasing a resource that continues in the next segment would overwrite the header of that segment.
    private static bool IsCompletePhotoshopBlock(ReadOnlySpan<byte> body) =>
        body.StartsWith("Photoshop 3.0\08BIM"u8) && body.Length < SplitSegmentBytesMin;

    private static bool IsGainMap(ReadOnlySpan<byte> image)
    {
        var xmp = JpegSegments.Find(image, JpegSegments.App1, JpegSegments.XmpName);
        return xmp.IndexOf("hdrgm:"u8) >= 0
            || xmp.IndexOf("HDRGainMap:"u8) >= 0
            || !JpegSegments.Find(image, JpegSegments.App2, JpegSegments.GainMapName).IsEmpty;
    }
}
