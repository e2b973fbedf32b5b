using Millrace.Core.Objects;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Formats.Video;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>Says what to read of a source, and reads it from the body of a response or a file.</summary>
/// <param name="Memory">Limits the size of the decoded body and reserves its memory.</param>
internal sealed record SourceRead(IByteGrant Memory)
{
    /// <summary>The size of the first part of a video.</summary>
    public const int HeadBytes = 64 * 1024;

    // For a smaller video, further requests cost more than the rest of the file.
    private const int WholeVideoBytesMax = 2 * 1024 * 1024;

    /// <summary>The cached version. The body is not read if this version is still current.</summary>
    public SourceVersion Known { get; init; } = SourceVersion.None;

    /// <summary>The frames that are needed if the source is a video. Empty if the whole file is needed.</summary>
    public IReadOnlyList<VideoStill> Stills { get; init; } = [];

    /// <summary>Whether to read as much of a video as the limit allows, because a smaller excerpt failed.</summary>
    public bool IsWide { get; init; }

    /// <summary>The part of a video to read, or null to read from the start.</summary>
    public ByteRange? Range { get; init; }

    /// <summary>The URL to request instead of the source's, which has redirected to it before.</summary>
    public Uri? Target { get; init; }

    /// <summary>Whether only some ranges are needed if the source is a large video.</summary>
    public bool WantsExcerpt => Stills.Count > 0 && Memory.Limits.AllowVideo;

    /// <summary>Returns whether a file of this length is read in ranges, given its first bytes.</summary>
    public static bool IsLargeVideo(byte[] head, long length) =>
        length > WholeVideoBytesMax && HeaderProbe.DetectFormat(head)?.IsVideo() == true;

    /// <summary>Reads the whole source, or only the start of a large video.</summary>
    /// <param name="length">The declared length in bytes, or null if it is unknown.</param>
    public async Task<SourceFetchResult> ReadBodyAsync(
        Stream content, long? length, SourceVersion version, CancellationToken cancellationToken)
    {
        byte[] head = [];
        if (WantsExcerpt && length > WholeVideoBytesMax)
        {
            await content.ReadExactlyAsync(head = new byte[HeadBytes], cancellationToken);
            if (IsLargeVideo(head, length.Value)) return new SourceFetchResult.Part(head, version, length.Value);
        }
        var upload = await ImageStreamReader.ReadAsync(head, content, length, Memory, cancellationToken);
        return upload.IsSuccess
            ? new SourceFetchResult.Fetched(upload.Value, version)
            : new SourceFetchResult.Failed(upload.Error, SourceFailure.Rejected);
    }

    /// <summary>Reads <see cref="Range"/> from content that starts there.</summary>
    /// <param name="length">The length of the whole file, or null if it is unknown.</param>
    /// <exception cref="EndOfStreamException">The content is too short.</exception>
    public async Task<SourceFetchResult> ReadRangeAsync(
        Stream content, long? length, SourceVersion version, CancellationToken cancellationToken)
    {
        var (offset, rangeLength) = (Range!.Value.Offset, Range.Value.Length!.Value);
        // Only the first request can go past the end, because it is sent before the length is known.
        var bytes = new byte[offset == 0 ? Math.Min(rangeLength, length ?? 0) : rangeLength];
        await content.ReadExactlyAsync(bytes, cancellationToken);
        return new SourceFetchResult.Part(bytes, version, length ?? 0);
    }
}
