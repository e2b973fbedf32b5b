using System.Buffers.Binary;
using static Millrace.Imaging.Formats.Video.EbmlReader;

namespace Millrace.Imaging.Formats.Video;

/// <summary>Reads the tracks and the cues of a WebM or Matroska file (RFC 9559).</summary>
internal ref struct MatroskaIndex
{
    private const int ElementsCap = 256;
    private const int BlocksCap = 1_000_000;

    // A frame can be stored after one that it precedes, but not after the next frame that is later than both. One more
    // is read, because VP8 has frames that are not shown.
    private const int LaterFrames = 3;

    private const long Segment = 0x18538067;
    private const long SeekHead = 0x114D9B74;
    private const long Info = 0x1549A966;
    private const long Tracks = 0x1654AE6B;
    private const long Cues = 0x1C53BB6B;
    private const long Tags = 0x1254C367;
    private const long Cluster = 0x1F43B675;
    private const long Seek = 0x4DBB;
    private const long SeekId = 0x53AB;
    private const long SeekPosition = 0x53AC;
    private const long TimestampScale = 0x2AD7B1;
    private const long CuePoint = 0xBB;
    private const long CueTime = 0xB3;
    private const long CuePositions = 0xB7;
    private const long CueTrack = 0xF7;
    private const long CueCluster = 0xF1;
    private const long Timestamp = 0xE7;
    private const long SimpleBlock = 0xA3;
    private const long BlockGroup = 0xA0;
    private const long Block = 0xA1;

    private ReadOnlySpan<byte> _seeks;
    private ReadOnlySpan<byte> _info;
    private ReadOnlySpan<byte> _tracks;
    private ReadOnlySpan<byte> _cues;

    /// <summary>Returns the default video track, or null.</summary>
    /// <param name="still">The still whose blocks are read too, or null.</param>
    public static VideoTrack? Read(ref VideoFile file, VideoStill? still)
    {
        var position = 0L;
        ReadElement(ref file, ref position);
        if (ReadHeader(file.Read(position, HeaderBytesMax)) is not (Segment, var length, var size)) return null;
        var start = position + length;
        var index = default(MatroskaIndex);
        var firstCluster = index.ReadHead(ref file, start);
        var track = MatroskaTrack.Choose(index._tracks);
        if (!track.Exists) return null;
        if (still is not null) index.ReadStill(ref file, (start, firstCluster), track, still);
        return track.Describe() with { IsTruncated = size != Unknown && start + size > file.Length };
    }

    // Reads the elements before the first cluster and those that they refer to. Returns the position of that cluster.
    private long ReadHead(scoped ref VideoFile file, long start)
    {
        var position = start;
        for (var count = 0; count < ElementsCap; count++)
        {
            if (ReadHeader(file.Read(position, HeaderBytesMax)) is not (not Cluster and var id, _, _)) break;
            Keep(id, ReadElement(ref file, ref position));
        }
        var seeks = new EbmlReader(_seeks);
        for (var count = 0; count < ElementsCap && seeks.TryReadNext(Seek, out var seek); count++)
        {
            var at = start + FindNumber(seek, SeekPosition);
            if (FindNumber(seek, SeekId) is (Info or Tracks or Cues or Tags) and var id && at > position)
                Keep(id, ReadElement(ref file, ref at));
        }
        return position;
    }

    private void Keep(long id, ReadOnlySpan<byte> body)
    {
        if (id == SeekHead) _seeks = body;
        if (id == Info) _info = body;
        if (id == Tracks) _tracks = body;
        if (id == Cues) _cues = body;
    }

    private readonly void ReadStill(
        ref VideoFile file, (long Start, long FirstCluster) segment, MatroskaTrack track, VideoStill still)
    {
        var nanoseconds = FindNumber(_info, TimestampScale) is > 0 and var scale ? scale : 1_000_000;
        var target = (long)Math.Round(still.Second * 1_000_000_000 / nanoseconds);
        var (time, position) = FindCue(segment.Start, track.Number, target) ?? (target, segment.FirstCluster);
        var keyframe = ReadBlocks(ref file, position, track.Number, time);
        if (track.IsH264 && VideoCodecs.StartsRefresh(keyframe)
            && FindCue(segment.Start, track.Number, time - 1) is { } previous)
        {
            ReadBlocks(ref file, previous.Position, track.Number, time);
        }
        if (!still.IsKeyframe && time < target) ReadBlocks(ref file, position, track.Number, target);
    }

    // Returns the last keyframe up to a time.
    private readonly (long Time, long Position)? FindCue(long segmentStart, long track, long target)
    {
        var points = new EbmlReader(_cues);
        (long Time, long Position)? cue = null;
        while (points.TryReadNext(CuePoint, out var point) && FindNumber(point, CueTime) is var time && time <= target)
        {
            if (FindNumber(point, CuePositions, CueTrack) == track)
                cue = (time, segmentStart + FindNumber(point, CuePositions, CueCluster));
        }
        return cue;
    }

    // Reads up to a time, and returns the frame that has exactly this time, if there is one.
    // Clusters are entered instead of being read whole, because they can be large or open.
    private static ReadOnlySpan<byte> ReadBlocks(scoped ref VideoFile file, long position, long track, long target)
    {
        var (clusterTime, next, later) = (0L, target, 0);
        var found = ReadOnlySpan<byte>.Empty;
        for (var count = 0; count < BlocksCap && later < LaterFrames; count++)
        {
            if (ReadHeader(file.Read(position, HeaderBytesMax)) is not var (id, length, _)) break;
            if (id == Cluster)
            {
                position += length;
                continue;
            }
            var body = ReadElement(ref file, ref position);
            if (id == Timestamp) clusterTime = ToNumber(body);
            var block = ReadBlock(id, body, track);
            if (!BinaryPrimitives.TryReadInt16BigEndian(block, out var offset) || clusterTime + offset < next) continue;
            if (clusterTime + offset == target) found = new ByteReader(block).From(sizeof(short) + 1);
            (next, later) = (clusterTime + offset + 1, later + 1);
        }
        return found;
    }

    // Returns a frame's time in its cluster, a byte of flags and the frame, or an empty span for any other element.
    private static ReadOnlySpan<byte> ReadBlock(long id, ReadOnlySpan<byte> body, long track)
    {
        var block = id switch { SimpleBlock => body, BlockGroup => Find(body, Block), _ => [] };
        var (number, length) = ReadVariable(block);
        return number == track ? block[length..] : [];
    }

    private static ReadOnlySpan<byte> ReadElement(scoped ref VideoFile file, scoped ref long position)
    {
        var (_, length, size) = ReadHeader(file.Read(position, HeaderBytesMax)) ?? default;
        position += length + size;
        return file.Read(position - size, size);
    }
}
