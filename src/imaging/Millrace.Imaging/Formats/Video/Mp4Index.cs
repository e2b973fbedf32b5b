using Millrace.Imaging.Formats.Heif;

namespace Millrace.Imaging.Formats.Video;

/// <summary>Reads the movie box of an MP4 or QuickTime file (ISO/IEC 14496-12).</summary>
internal static class Mp4Index
{
    private const int BoxesCap = 10_000;
    private const int LongHeader = 16;

    // The offset of the child boxes in the description of a video codec.
    private const int VisualEntryBytes = 78;

    /// <summary>Returns the first video track, or null.</summary>
    /// <param name="still">The still whose samples are read too, or null.</param>
    public static VideoTrack? Read(ref VideoFile file, VideoStill? still)
    {
        var position = 0L;
        var tracks = new BoxReader(ReadNext(ref file, ref position, "moov"u8, readsOthers: false), BoxesCap);
        while (tracks.TryReadNext(out var box))
        {
            if (!box.Is("trak"u8) || !new ByteReader(Find(box.Body, "mdiahdlr"u8)).MatchesAt(8, "vide"u8)) continue;
            if (still is not null) ReadSamples(ref file, position, box.Body, still);
            return Describe(box.Body);
        }
        return null;
    }

    /// <summary>Returns the body of a nested box, or an empty span.</summary>
    /// <param name="path">The four-character types, from the outermost box.</param>
    public static ReadOnlySpan<byte> Find(ReadOnlySpan<byte> boxes, scoped ReadOnlySpan<byte> path)
    {
        for (; !path.IsEmpty; path = path[4..]) AvifHeader.TryFind(boxes, path[..4], out boxes);
        return boxes;
    }

    /// <summary>Reads an unsigned number of 32 or 64 bits. Returns 0 beyond the end.</summary>
    public static long ReadNumber(ReadOnlySpan<byte> body, long at, bool isLong = false)
    {
        var reader = new ByteReader(body);
        if (isLong) return reader.TryUInt64(at, out var wide) ? VideoFile.Limit(wide) : 0;
        return reader.TryUInt32(at, out var value) ? value : 0;
    }

    // Advances past the next top-level box of a type and returns its body. The data of other boxes is optional.
    private static ReadOnlySpan<byte> ReadNext(
        scoped ref VideoFile file, scoped ref long position, scoped ReadOnlySpan<byte> kind, bool readsOthers)
    {
        for (var count = 0; count < BoxesCap && file.Read(position, LongHeader) is { Length: >= 8 } header; count++)
        {
            var (start, declared) = (position, ReadNumber(header, 0));
            var size = declared switch { 0 => file.Length - start, 1 => ReadNumber(header, 8, true), _ => declared };
            if (size < 8) break;
            position += size;
            var isWanted = header[4..].StartsWith(kind);
            var box = isWanted || readsOthers || header[4..].StartsWith("ftyp"u8) ? file.Read(start, size) : [];
            if (isWanted) return box.Length == size ? new ByteReader(box).From(declared == 1 ? LongHeader : 8) : [];
        }
        return [];
    }

    private static VideoTrack Describe(ReadOnlySpan<byte> track)
    {
        var entry = new ByteReader(Find(track, "mdiaminfstblstsd"u8)).From(LongHeader);
        var (width, height) = (ReadNumber(entry, 24) >> 16, ReadNumber(entry, 24) & ushort.MaxValue);
        var spacing = Find(new ByteReader(entry).From(VisualEntryBytes), "pasp"u8);
        // The track header ends with a matrix and the displayed size.
        var header = Find(track, "tkhd"u8);
        var matrix = new ByteReader(header).From(header is [1, ..] ? 52 : 40);
        var aspect = spacing.IsEmpty
            ? (double)ReadNumber(matrix, 36) * height / ReadNumber(matrix, 40) / width
            : (double)ReadNumber(spacing, 0) / ReadNumber(spacing, 4);
        return new(width, height, aspect) { Geometry = ToGeometry(matrix) };
    }

    // Only quarter turns and mirroring are applied.
    private static HeifGeometry ToGeometry(ReadOnlySpan<byte> matrix)
    {
        var (a, b) = ((double)(int)ReadNumber(matrix, 0), (double)(int)ReadNumber(matrix, 4));
        var (c, d) = ((double)(int)ReadNumber(matrix, 12), (double)(int)ReadNumber(matrix, 16));
        var isMirrored = (a * d) - (b * c) < 0;
        var quarters = (int)Math.Round(Math.Atan2(-b, isMirrored ? -a : a) / (Math.PI / 2));
        return new() { QuarterTurns = quarters & 3, Mirror = isMirrored ? 1 : null };
    }

    private static void ReadSamples(ref VideoFile file, long position, ReadOnlySpan<byte> track, VideoStill still)
    {
        var media = Find(track, "mdiamdhd"u8);
        var start = ReadMediaStart(Find(track, "edtselst"u8));
        var ticksPerSecond = ReadNumber(media, media is [1, ..] ? 20 : 12);
        var target = start + (long)(still.Second * ticksPerSecond);
        var table = new Mp4SampleTable(Find(track, "mdiaminfstbl"u8));
        if (table.Count > 0)
        {
            var (first, end) = table.FindBytes(start, target, still.IsKeyframe);
            file.Read(first, end - first);
        }
        var header = Find(track, "tkhd"u8);
        // The table is read again for each missing fragment, and describes at most the first one. A second is more
        // than any delay that reordering frames can cause.
        if (table.Count < Mp4SampleTable.FewSamples && table.Duration <= target)
            ReadFragments(ref file, position, ReadNumber(header, header is [1, ..] ? 20 : 12), target + ticksPerSecond);
    }

    // Returns the media time at which playback starts. An empty edit, which delays the track, has the time -1.
    private static long ReadMediaStart(ReadOnlySpan<byte> edits)
    {
        var isLong = edits is [1, ..];
        var (at, entryBytes) = isLong ? (16, 20) : (12, 12);
        return ReadNumber(edits, new ByteReader(edits).MatchesAt(at, [0xFF]) ? at + entryBytes : at, isLong);
    }

    // A fragmented file has no index that is certain to exist, so it is read from the start.
    private static void ReadFragments(ref VideoFile file, long position, long trackId, long end)
    {
        for (var count = 0; count < BoxesCap; count++)
        {
            var fragment = ReadNext(ref file, ref position, "moof"u8, readsOthers: count > 0);
            if (fragment.IsEmpty) return;
            var tracks = new BoxReader(fragment, BoxesCap);
            while (tracks.TryReadNext(out var box))
            {
                var time = Find(box.Body, "tfdt"u8);
                if (ReadNumber(Find(box.Body, "tfhd"u8), 4) == trackId && ReadNumber(time, 4, time is [1, ..]) > end)
                    return;
            }
        }
    }
}
