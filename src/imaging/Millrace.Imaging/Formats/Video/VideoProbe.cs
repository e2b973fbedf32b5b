using Millrace.Imaging.Formats.Heif;

namespace Millrace.Imaging.Formats.Video;

/// <summary>What a container declares about its first video track.</summary>
/// <param name="Width">The stored width.</param>
/// <param name="Height">The stored height.</param>
/// <param name="PixelAspect">The width of a pixel divided by its height.</param>
public sealed record VideoTrack(long Width, long Height, double PixelAspect)
{
    // No camera has pixels that are further from square.
    private const double AspectMax = 8;

    /// <summary>The rotation and mirroring for display.</summary>
    public HeifGeometry Geometry { get; init; } = new();

    /// <summary>Whether the file is shorter than its container declares.</summary>
    public bool IsTruncated { get; init; }

    /// <summary>Returns the size with square pixels, before rotation. As in browsers, one side grows.</summary>
    public (long Width, long Height) GetSquareSize() => PixelAspect switch
    {
        > 1 and <= AspectMax => ((long)Math.Round(Width * PixelAspect), Height),
        < 1 and >= 1 / AspectMax => (Width, (long)Math.Round(Height / PixelAspect)),
        _ => (Width, Height),
    };
}

/// <summary>Reads the containers of videos, without decoding any frame. Never throws.</summary>
public static class VideoProbe
{
    // The start of the major brand. Other brands are audio, images and camera RAW files.
    private static readonly byte[][] Mp4Brands =
    [
        .. "iso mp4 avc1 hvc1 av01 M4V 3gp 3g2 dash cmf msdh mmp4 XAVC MSNV f4v".Split(' ')
            .Select(System.Text.Encoding.ASCII.GetBytes),
    ];

    /// <summary>Detects a container from the first bytes of a file or of an excerpt.</summary>
    public static ImageFormat? DetectFormat(ReadOnlySpan<byte> bytes)
    {
        var head = new ByteReader(new VideoFile(bytes).From(0, out _));
        if (head.MatchesAt(0, [0x1A, 0x45, 0xDF, 0xA3]))
            return head.Slice(0, 64).IndexOf("webm"u8) >= 0 ? ImageFormat.Webm : ImageFormat.Matroska;
        if (head.MatchesAt(4, "ftypqt  "u8) || head.MatchesAt(0, "\0\0\0\bwide"u8)) return ImageFormat.Mov;
        if (!head.MatchesAt(4, "ftyp"u8)) return null;
        foreach (var brand in Mp4Brands)
        {
            if (head.MatchesAt(8, brand)) return ImageFormat.Mp4;
        }
        return null;
    }

    /// <summary>Returns the first video track, or null if there is none or the container is damaged.</summary>
    public static VideoTrack? ReadTrack(ReadOnlySpan<byte> bytes)
    {
        var file = new VideoFile(bytes);
        return IsMatroska(ref file) ? MatroskaIndex.Read(ref file, still: null) : Mp4Index.Read(ref file, still: null);
    }

    /// <summary>Returns the size of the frames as they are displayed.</summary>
    internal static ProbeOutcome Read(ReadOnlySpan<byte> bytes, ImageFormat format)
    {
        if (ReadTrack(bytes) is not { } track)
            return ProbeOutcome.Damaged($"The {format.Title()} file has no video track, or its index is incomplete.");
        var (width, height) = track.GetSquareSize();
        return track.Geometry.QuarterTurns % 2 == 1
            ? ProbeOutcome.Create(format, height, width)
            : ProbeOutcome.Create(format, width, height);
    }

    /// <summary>Reads every range of the file that a decoder needs for a still.</summary>
    internal static void ReadStill(ref VideoFile file, VideoStill still) =>
        _ = IsMatroska(ref file) ? MatroskaIndex.Read(ref file, still) : Mp4Index.Read(ref file, still);

    private static bool IsMatroska(ref VideoFile file) => file.Read(0, 1) is [0x1A];
}
