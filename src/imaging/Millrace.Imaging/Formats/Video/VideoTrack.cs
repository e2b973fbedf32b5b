using Millrace.Imaging.Formats.Heif;

namespace Millrace.Imaging.Formats.Video;

/// <summary>What a container declares about the video track that a player shows.</summary>
/// <param name="Width">The stored width.</param>
/// <param name="Height">The stored height.</param>
/// <param name="PixelAspect">The width of a pixel divided by its height.</param>
public sealed record VideoTrack(long Width, long Height, double PixelAspect)
{
    /// <summary>The rotation and mirroring for display.</summary>
    public HeifGeometry Geometry { get; init; } = new();

    /// <summary>Whether the file is shorter than its container declares.</summary>
    public bool IsTruncated { get; init; }

    public bool HasAlpha { get; init; }

    /// <summary>Whether each frame consists of two fields. The coded frames can also declare this.</summary>
    public bool IsInterlaced { get; init; }

    /// <summary>Whether the track is tagged as PQ or HLG, or has more than 8 bits and no such tag at all.</summary>
    public bool MayBeHdr { get; init; }

    /// <summary>Returns the size with square pixels, before rotation.</summary>
    public (long Width, long Height) GetSquareSize() => SquarePixels.GetSize(Width, Height, PixelAspect);
}
