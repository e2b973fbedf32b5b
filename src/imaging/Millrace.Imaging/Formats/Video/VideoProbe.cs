namespace Millrace.Imaging.Formats.Video;

/// <summary>Reads the containers of videos, without decoding any frame. Never throws.</summary>
public static class VideoProbe
{
    private const int BrandsEnd = 256;

    // Prefixes of brands.
    private static readonly byte[][] VideoBrands =
        Split("iso mp4 avc1 hvc1 av01 M4V 3g dash cmf msdh mmp4 XAVC MSNV f4v isml piff");

    // Audio, images and camera RAW files, which also declare that they are compatible with a video brand.
    private static readonly byte[][] OtherBrands = Split("M4A M4B M4P F4A F4B crx mif msf");

    // Older QuickTime files have no brand.
    private static readonly byte[][] FirstBoxes = Split("moov wide free skip pnot");

    /// <summary>Detects a container from the first bytes of a file or of an excerpt.</summary>
    public static ImageFormat? DetectFormat(ReadOnlySpan<byte> bytes)
    {
        var head = new ByteReader(new VideoFile(bytes).From(0, out _));
        if (head.MatchesAt(0, [0x1A, 0x45, 0xDF, 0xA3]))
            return head.Slice(0, 64).IndexOf("webm"u8) >= 0 ? ImageFormat.Webm : ImageFormat.Matroska;
        // A small size tells a box from a word in a text.
        if (head.MatchesAt(4, "ftypqt  "u8) || head.MatchesAt(4, "mdat"u8)
            || (head.MatchesAt(0, [0]) && MatchesAny(head, 4, FirstBoxes)))
        {
            return ImageFormat.Mov;
        }
        return head.MatchesAt(4, "ftyp"u8) && !MatchesAny(head, 8, OtherBrands) ? FindBrand(head) : null;
    }

    /// <summary>Returns the default video track, or null if there is none or the container is damaged.</summary>
    public static VideoTrack? ReadTrack(ReadOnlySpan<byte> bytes)
    {
        var file = new VideoFile(bytes);
        return IsMatroska(ref file) ? MatroskaIndex.Read(ref file, still: null) : Mp4Index.Read(ref file, still: null);
    }

    /// <summary>Converts the time of a player to the time of the default video track.</summary>
    public static TrackTime Locate(ReadOnlySpan<byte> bytes, double second)
    {
        var file = new VideoFile(bytes);
        return IsMatroska(ref file) ? new(second) : Mp4Index.Locate(ref file, second);
    }

    /// <summary>Returns the size of the frames as they are displayed.</summary>
    internal static Result<ImageHeader, ProbeError> Read(ReadOnlySpan<byte> bytes, ImageFormat format)
    {
        if (ReadTrack(bytes) is not { } track)
            return ProbeError.Damaged($"The {format.Title()} file has no video track, or its index is incomplete.");
        var (width, height) = track.GetSquareSize();
        return track.Geometry.QuarterTurns % 2 == 1
            ? ImageHeader.Create(format, height, width)
            : ImageHeader.Create(format, width, height);
    }

    /// <summary>Reads every range of the file that a decoder needs for a still.</summary>
    internal static void ReadStill(ref VideoFile file, VideoStill still) =>
        _ = IsMatroska(ref file) ? MatroskaIndex.Read(ref file, still) : Mp4Index.Read(ref file, still);

    private static bool IsMatroska(ref VideoFile file) => file.Read(0, 1) is [0x1A];

    private static byte[][] Split(string names) => [.. names.Split(' ').Select(System.Text.Encoding.ASCII.GetBytes)];

    private static ImageFormat? FindBrand(ByteReader head)
    {
        head.TryUInt32(0, out var size);
        for (var at = 8; at < Math.Min(size, BrandsEnd); at += 4)
        {
            if (MatchesAny(head, at, VideoBrands)) return ImageFormat.Mp4;
            if (head.MatchesAt(at, "qt  "u8)) return ImageFormat.Mov;
        }
        return null;
    }

    private static bool MatchesAny(ByteReader head, int at, byte[][] names)
    {
        foreach (var name in names)
        {
            if (head.MatchesAt(at, name)) return true;
        }
        return false;
    }
}
