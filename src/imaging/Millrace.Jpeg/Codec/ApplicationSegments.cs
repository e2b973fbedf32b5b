using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Tiff;

namespace Millrace.Jpeg.Codec;

/// <summary>The metadata in APPn segments that affects decoding: orientation, ICC profile and color space.</summary>
internal sealed class ApplicationSegments
{
    private const byte Jfif = 0xE0;
    private const byte Exif = 0xE1;
    private const byte Profiles = 0xE2;
    private const byte Photoshop = 0xED;
    private const byte Adobe = 0xEE;
    private const byte AdobeYcc = 1;
    private const int AdobeLength = 12;

    // The minimum length of a JFIF segment. Only major version 1 is accepted, because libjpeg warns about others.
    private const int JfifLength = 14;

    private bool _hasExif;

    /// <summary>The Exif orientation, 1 to 8. Default: 1.</summary>
    public int Orientation { get; private set; } = 1;

    /// <summary>The ICC profile, or empty if there is none.</summary>
    public ReadOnlyMemory<byte> Profile { get; private set; }

    /// <summary>Whether a JFIF or Adobe segment declares the components to be YCbCr.</summary>
    public bool DeclaresYCbCr { get; private set; }

    /// <summary>The bodies of the segments that can contain Exif, XMP or IPTC metadata.</summary>
    public List<ReadOnlyMemory<byte>> Metadata { get; } = [];

    /// <summary>Parses a segment.</summary>
    /// <param name="code">The marker code.</param>
    /// <param name="body">The segment data after the length field.</param>
    /// <returns>False if the segment is malformed or not supported by the fast path.</returns>
    public bool TryParse(byte code, ReadOnlyMemory<byte> body)
    {
        if (code is Exif or Photoshop) Metadata.Add(body);
        return TryParseKnown(code, body);
    }

    private bool TryParseKnown(byte code, ReadOnlyMemory<byte> body)
    {
        var bytes = body.Span;
        switch (code)
        {
            case Jfif when bytes.StartsWith("JFIF\0"u8):
                DeclaresYCbCr = true;
                return bytes.Length >= JfifLength && bytes[5] == 1;
            case Exif when bytes.StartsWith("Exif\0"u8):
                return TryParseExif(bytes);
            case Profiles when bytes.StartsWith("ICC_PROFILE\0"u8):
                return TryParseProfile(body);
            case Adobe when bytes.StartsWith("Adobe"u8):
                DeclaresYCbCr = true;
                return bytes.Length >= AdobeLength && bytes[AdobeLength - 1] == AdobeYcc;
            default:
                return true;
        }
    }

    // Only ICC profiles that fit in one segment are supported. The fast path requires sRGB, and sRGB profiles are small
    // enough to fit.
    private bool TryParseProfile(ReadOnlyMemory<byte> body)
    {
        const int head = 14;
        if (!Profile.IsEmpty || body.Length <= head || body.Span[12] != 1 || body.Span[13] != 1) return false;
        Profile = body[head..];
        return true;
    }

    private bool TryParseExif(ReadOnlySpan<byte> body)
    {
        const int head = 6;
        if (_hasExif || body.Length <= head || body[head - 1] != 0) return false;
        _hasExif = true;
        var tiff = body[head..];
        return (tiff.StartsWith("II*\0"u8) || tiff.StartsWith("MM\0*"u8)) && TryParseFields(TiffDirectory.Open(tiff));
    }

    // libvips decides what an unusual or repeated orientation means.
    private bool TryParseFields(ByteReader tiff)
    {
        const int last = 8;
        var entries = new TiffEntries(tiff, TiffDirectory.ReadFirst(tiff));
        if (tiff.Length < 8 || entries.End > tiff.Length) return false;
        var isFound = false;
        while (entries.MoveNext())
        {
            if (entries.Tag != ExifOrientation.Tag) continue;
            if (isFound || entries.Current is not { Type: TiffEntry.Short, Count: 1 } entry) return false;
            (Orientation, isFound) = ((int)entry.Read(tiff), true);
        }
        return Orientation is > 0 and <= last;
    }
}
