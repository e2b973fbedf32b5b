using System.Numerics;
using Millrace.Imaging.Formats.Heif;

namespace Millrace.Imaging.Formats.Video;

/// <summary>Reads the movie box of an MP4 or QuickTime file (ISO/IEC 14496-12).</summary>
internal static class Mp4Index
{
    private const int BoxesCap = 10_000;
    private const int LongHeader = 16;
    private const int Enabled = 1;

    // The offset of the child boxes in the description of a video codec.
    private const int VisualEntryBytes = 78;

    /// <summary>Returns the first enabled video track, or else the first video track, or null.</summary>
    /// <param name="still">The still whose samples are read too, or null.</param>
    public static VideoTrack? Read(ref VideoFile file, VideoStill? still)
    {
        var position = 0L;
        var movie = ReadNext(ref file, ref position, "moov"u8, readsOthers: false);
        var track = FindTrack(movie);
        if (track.IsEmpty) return null;
        if (still is not null) ReadSamples(ref file, position, track, new(movie, track), still);
        return Describe(Find(movie, "mvhd"u8), track);
    }

    /// <inheritdoc cref="Mp4Edits.Locate"/>
    public static TrackTime Locate(ref VideoFile file, double second)
    {
        var position = 0L;
        var movie = ReadNext(ref file, ref position, "moov"u8, readsOthers: false);
        return new Mp4Edits(movie, FindTrack(movie)).Locate(second);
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

    /// <summary>Reads the time scale of a movie or media header, or the ID of a track header.</summary>
    public static long ReadAfterDates(ReadOnlySpan<byte> header) => ReadNumber(header, header is [1, ..] ? 20 : 12);

    private static ReadOnlySpan<byte> FindTrack(ReadOnlySpan<byte> movie)
    {
        var tracks = new BoxReader(movie, BoxesCap);
        var first = ReadOnlySpan<byte>.Empty;
        while (tracks.TryReadNext(out var box))
        {
            if (!box.Is("trak"u8) || !new ByteReader(Find(box.Body, "mdiahdlr"u8)).MatchesAt(8, "vide"u8)) continue;
            if ((ReadNumber(Find(box.Body, "tkhd"u8), 0) & Enabled) != 0) return box.Body;
            if (first.IsEmpty) first = box.Body;
        }
        return first;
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
            var isTarget = header[4..].StartsWith(kind);
            var box = isTarget || readsOthers || IsParsed(header[4..]) ? file.Read(start, size) : [];
            if (isTarget) return box.Length == size ? new ByteReader(box).From(declared == 1 ? LongHeader : 8) : [];
        }
        return [];
    }

    // The boxes outside the movie and its fragments that FFmpeg depends on.
    private static bool IsParsed(ReadOnlySpan<byte> kind) => kind.StartsWith("ftyp"u8) || kind.StartsWith("sidx"u8);

    private static ReadOnlySpan<byte> FindEntry(ReadOnlySpan<byte> track) =>
        new ByteReader(Find(track, "mdiaminfstblstsd"u8)).From(LongHeader);

    private static ReadOnlySpan<byte> FindInEntry(ReadOnlySpan<byte> entry, scoped ReadOnlySpan<byte> kind) =>
        Find(new ByteReader(entry).From(VisualEntryBytes), kind);

    private static VideoTrack Describe(ReadOnlySpan<byte> movieHeader, ReadOnlySpan<byte> track)
    {
        var entry = FindEntry(track);
        var (width, height) = (ReadNumber(entry, 24) >> 16, ReadNumber(entry, 24) & ushort.MaxValue);
        var spacing = FindInEntry(entry, "pasp"u8);
        // The track header ends with a matrix and the displayed size.
        var header = Find(track, "tkhd"u8);
        var matrix = new ByteReader(header).From(header is [1, ..] ? 52 : 40);
        var aspect = spacing.IsEmpty
            ? (double)ReadNumber(matrix, 36) * height / ReadNumber(matrix, 40) / width
            : (double)ReadNumber(spacing, 0) / ReadNumber(spacing, 4);
        return new(width, height, aspect)
        {
            Geometry = ToGeometry(ReadMatrix(matrix, 0) * ReadMatrix(movieHeader, movieHeader is [1, ..] ? 48 : 36)),
            // The last field but one is the number of bits per pixel.
            HasAlpha = ReadNumber(entry, VisualEntryBytes - 4) >> 16 == 32,
            // The box starts with the number of fields.
            IsInterlaced = FindInEntry(entry, "fiel"u8) is [2, ..],
            MayBeHdr = VideoCodecs.MayBeHdr(
                ReadTransfer(entry), FindInEntry(entry, "avcC"u8), FindInEntry(entry, "hvcC"u8),
                FindInEntry(entry, "av1C"u8)),
        };
    }

    private static long ReadTransfer(ReadOnlySpan<byte> entry) =>
        FindInEntry(entry, "colr"u8) is var color && color.StartsWith("ncl"u8)
            ? ReadNumber(color, 4) & ushort.MaxValue
            : ReadNumber(FindInEntry(entry, "vpcC"u8), 8) >> 24;

    private static Matrix3x2 ReadMatrix(ReadOnlySpan<byte> body, int at) => new(
        (int)ReadNumber(body, at), (int)ReadNumber(body, at + 4), (int)ReadNumber(body, at + 12),
        (int)ReadNumber(body, at + 16), 0, 0);

    // Only quarter turns and mirroring are applied.
    private static HeifGeometry ToGeometry(Matrix3x2 matrix)
    {
        var isMirrored = matrix.GetDeterminant() < 0;
        var quarters = (int)Math.Round(Math.Atan2(-matrix.M12, isMirrored ? -matrix.M11 : matrix.M11) / (Math.PI / 2));
        return new() { QuarterTurns = quarters & 3, Mirror = isMirrored ? 1 : null };
    }

    private static void ReadSamples(
        ref VideoFile file, long position, ReadOnlySpan<byte> track, Mp4Edits edits, VideoStill still)
    {
        var time = edits.Locate((double)still.Second);
        var (start, target) = (edits.ToTicks(time.Start), edits.ToTicks(time.Second));
        var isH264 = !FindInEntry(FindEntry(track), "avcC"u8).IsEmpty;
        var table = new Mp4SampleTable(Find(track, "mdiaminfstbl"u8), isH264);
        if (table.Count > 0) table.Read(ref file, start, target, still.IsKeyframe && !edits.IsFragmented);
        // The table is read again for each missing fragment, and describes at most the first one. A second is more
        // than any delay that reordering frames can cause.
        var end = target + edits.TicksPerSecond;
        if (edits.IsFragmented && table.Count < Mp4SampleTable.FewSamples && table.Duration <= end)
            ReadFragments(ref file, position, ReadAfterDates(Find(track, "tkhd"u8)), end);
    }

    // A fragmented file has no index that is certain to exist, so it is read from the start.
    private static void ReadFragments(ref VideoFile file, long position, long trackId, long end)
    {
        var hasFrames = false;
        for (var count = 0; count < BoxesCap; count++)
        {
            var fragment = ReadNext(ref file, ref position, "moof"u8, readsOthers: count > 0);
            if (fragment.IsEmpty) return;
            var tracks = new BoxReader(fragment, BoxesCap);
            while (tracks.TryReadNext(out var box))
            {
                if (ReadNumber(Find(box.Body, "tfhd"u8), 4) != trackId) continue;
                var time = Find(box.Body, "tfdt"u8);
                if (hasFrames && ReadNumber(time, 4, time is [1, ..]) > end) return;
                hasFrames = true;
            }
        }
    }
}
