namespace Millrace.Imaging.Formats.Heif;

/// <summary>The color or alpha track of an animated AVIF (ISO/IEC 14496-12, sections 8.3 to 8.7).</summary>
/// <param name="Samples">The AV1 data of each frame.</param>
/// <param name="Durations">The duration of each frame, in milliseconds.</param>
/// <param name="Plays">The number of times that the animation plays, or 0 for an endless loop.</param>
public sealed record AvifTrack(IReadOnlyList<ReadOnlyMemory<byte>> Samples, IReadOnlyList<double> Durations, int Plays)
{
    private const int BoxesCap = 64;

    /// <summary>Returns the number of frames, which is 1 for a still image.</summary>
    internal static int CountFrames(ReadOnlySpan<byte> bytes)
    {
        var sizes = Find(FindTrack(bytes, "pict"u8), "mdiaminfstblstsz"u8);
        return (int)Math.Clamp(ReadField(sizes, 2), 1, ImageHeader.FramesCap);
    }

    /// <summary>Reads the first frames of a track. Returns null if there is no such track.</summary>
    /// <exception cref="InvalidDataException">The track is damaged or has too few frames.</exception>
    public static AvifTrack? Read(byte[] bytes, bool isAlpha, int frames)
    {
        var track = FindTrack(bytes, isAlpha ? "auxv"u8 : "pict"u8);
        var table = Find(track, "mdiaminfstbl"u8);
        if (track.IsEmpty || (isAlpha && Find(table, "stsd"u8).IndexOf("auxiliary:depth"u8) >= 0)) return null;
        var header = Find(track, "mdiamdhd"u8);
        var ticksPerSecond = ReadField(header, header is [1, ..] ? 5 : 3);
        var (samples, ticks) = (ReadSamples(bytes, table, frames), ReadTicks(Find(table, "stts"u8), frames));
        return samples.Count == frames && ticks.Count == frames && ticksPerSecond > 0
            ? new(samples, [.. ticks.Select(each => 1000.0 * each / ticksPerSecond)], ReadPlays(track))
            : throw new InvalidDataException("The sample tables of the AVIF track are incomplete.");
    }

    private static ReadOnlySpan<byte> FindTrack(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> handler)
    {
        var walk = new BoxReader(Find(bytes, "moov"u8), BoxesCap);
        while (walk.TryReadNext(out var box))
        {
            if (box.Is("trak"u8) && new ByteReader(Find(box.Body, "mdiahdlr"u8)).MatchesAt(8, handler)) return box.Body;
        }

        return [];
    }

    // The samples of a chunk are adjacent. Each entry of stsc gives the number of samples from one chunk onward.
    private static List<ReadOnlyMemory<byte>> ReadSamples(byte[] bytes, ReadOnlySpan<byte> table, int frames)
    {
        var sizes = Find(table, "stsz"u8);
        var runs = Find(table, "stsc"u8);
        var isWide = AvifHeader.TryFind(table, "co64"u8, out var offsets);
        if (!isWide) offsets = Find(table, "stco"u8);
        List<ReadOnlyMemory<byte>> samples = [];
        for (int chunk = 1, run = 0; chunk <= Math.Min(ReadField(offsets, 1), frames); chunk++)
        {
            if (ReadField(runs, 5 + (3 * run)) == chunk) run++;
            var at = ReadField(offsets, isWide ? 1 + (2 * chunk) : 1 + chunk);
            for (var left = ReadField(runs, 3 + (3 * run)); left > 0 && samples.Count < frames; left--)
            {
                var size = ReadField(sizes, ReadField(sizes, 1) > 0 ? 1 : 3 + samples.Count);
                if (size == 0 || at + size > bytes.Length) return samples;
                samples.Add(bytes.AsMemory((int)at, (int)size));
                at += size;
            }
        }

        return samples;
    }

    private static List<long> ReadTicks(ReadOnlySpan<byte> runs, int frames)
    {
        List<long> ticks = [];
        for (var run = 0; run < Math.Min(ReadField(runs, 1), frames); run++)
        {
            var count = (int)Math.Min(ReadField(runs, 2 + (2 * run)), frames - ticks.Count);
            ticks.AddRange(Enumerable.Repeat(ReadField(runs, 3 + (2 * run)), count));
        }

        return ticks;
    }

    // An edit list that repeats fills the duration of the track. Without an edit list, browsers loop forever.
    private static int ReadPlays(ReadOnlySpan<byte> track)
    {
        var edits = Find(track, "edtselst"u8);
        if (edits is not [var version, _, _, var flags, ..]) return 0;
        var header = Find(track, "tkhd"u8);
        var (once, total) = (ReadField(edits, version == 1 ? 3 : 2), ReadField(header, header is [1, ..] ? 8 : 5));
        return (flags & 1) == 0 ? 1
            : once == 0 || total == uint.MaxValue ? 0
            : (int)Math.Min((total + once - 1) / once, ushort.MaxValue);
    }

    // Returns the body of the box at a path of four-character types, or an empty span.
    private static ReadOnlySpan<byte> Find(ReadOnlySpan<byte> boxes, scoped ReadOnlySpan<byte> path)
    {
        for (; !path.IsEmpty; path = path[4..]) AvifHeader.TryFind(boxes, path[..4], out boxes);
        return boxes;
    }

    // Returns a 32-bit field of a box by its index, or 0 if the box is shorter.
    private static long ReadField(ReadOnlySpan<byte> body, int index) =>
        new ByteReader(body).TryUInt32(4L * index, out var value) ? value : 0;
}
