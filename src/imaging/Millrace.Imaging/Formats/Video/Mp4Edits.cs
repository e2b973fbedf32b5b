using static Millrace.Imaging.Formats.Video.Mp4Index;

namespace Millrace.Imaging.Formats.Video;

/// <summary>Maps the time of a movie to the time of a track's samples (ISO/IEC 14496-12, 8.6.6).</summary>
/// <param name="movie">The body of the moov box.</param>
/// <param name="track">The body of the trak box.</param>
internal readonly ref struct Mp4Edits(ReadOnlySpan<byte> movie, ReadOnlySpan<byte> track)
{
    private const double Instant = 0.001;

    private readonly ReadOnlySpan<byte> _list = Find(track, "edtselst"u8);
    private readonly double _movieTicksPerSecond = Math.Max(1, ReadAfterDates(Find(movie, "mvhd"u8)));

    public long TicksPerSecond { get; } = Math.Max(1, ReadAfterDates(Find(track, "mdiamdhd"u8)));

    /// <summary>Whether fragments follow, whose duration was unknown when the edits were written.</summary>
    public bool IsFragmented { get; } = !Find(movie, "mvex"u8).IsEmpty;

    private bool IsLong => _list is [1, ..];

    private int EntryBytes => IsLong ? 20 : 12;

    private long Count => Math.Min(ReadNumber(_list, 4), _list.Length / EntryBytes);

    /// <summary>Converts a time of the movie. A time in a pause or after the end becomes one that is played.</summary>
    public TrackTime Locate(double second)
    {
        var found = new TrackTime(second);
        for (var index = 0; index < Count; index++)
        {
            var (seconds, ticks) = Read(index);
            if ((double?)ticks / TicksPerSecond is { } start)
            {
                if (index == Count - 1 && (IsFragmented || seconds == 0)) seconds = double.PositiveInfinity;
                found = new(start + Math.Max(0, Math.Min(second, seconds - Instant)), start, start + seconds);
                if (second < seconds) break;
            }
            second -= seconds;
        }
        return found;
    }

    public long ToTicks(double second) => VideoFile.Limit((ulong)Math.Round(second * TicksPerSecond));

    // An empty edit, which delays the track, has the start -1.
    private (double Seconds, long? Start) Read(long index)
    {
        var at = 8 + (index * EntryBytes);
        var startAt = at + (IsLong ? 8 : 4);
        return (ReadNumber(_list, at, IsLong) / _movieTicksPerSecond,
            new ByteReader(_list).MatchesAt(startAt, [0xFF]) ? null : ReadNumber(_list, startAt, IsLong));
    }
}
