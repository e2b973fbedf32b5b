using static Millrace.Imaging.Formats.Video.Mp4Index;

namespace Millrace.Imaging.Formats.Video;

/// <summary>Finds the samples of a track that a frame depends on (ISO/IEC 14496-12, 8.6 and 8.7).</summary>
/// <param name="table">The body of the stbl box.</param>
internal readonly ref struct Mp4SampleTable(ReadOnlySpan<byte> table, bool isH264)
{
    /// <summary>The most samples whose number the size of the table does not have to justify.</summary>
    public const long FewSamples = 100_000;

    // Ten hours at 120 frames per second.
    private const long SamplesCap = 4_320_000;

    // No codec reorders frames further.
    private const int ReorderMax = 16;

    // The number of frames by which FFmpeg's choice of a frame can differ, because it seeks by decoding time.
    private const int ReorderMargin = 4;

    private readonly ReadOnlySpan<byte> _table = table;
    private readonly ReadOnlySpan<byte> _sizes = Find(table, "stsz"u8);

    // Samples that all have the same size need no entries.
    public long Count => Math.Min(
        ReadNumber(_sizes, 8),
        ReadNumber(_sizes, 4) > 0 ? FewSamples : Math.Min(_sizes.Length / sizeof(int), SamplesCap));

    public long Duration
    {
        get
        {
            var durations = new Runs(Find(_table, "stts"u8));
            var total = 0L;
            for (var left = Count; left > 0; left--) total += durations.Next();
            return total;
        }
    }

    /// <summary>Reads the samples from the keyframe before a time to the first frame at that time or later.</summary>
    /// <param name="start">The time at which playback starts.</param>
    /// <param name="isKeyframe">Whether the keyframe is enough.</param>
    public void Read(ref VideoFile file, long start, long target, bool isKeyframe)
    {
        var margin = Find(_table, "ctts"u8).IsEmpty ? 1 : ReorderMargin;
        var key = FindKeyframe(target, 0);
        var first = margin == 1 ? key : FindKeyframe(target, -margin);
        if (!isKeyframe) Read(ref file, first.Index, Math.Max(key.Index, FindFrame(target)) + margin);
        foreach (var (index, time) in new[] { first, key, FindKeyframe(target, margin) }.Distinct())
        {
            // A keyframe before the start is decoded, but not shown.
            var samples = Read(ref file, index, time < start ? FindFrame(start) + margin : index);
            if (isH264 && VideoCodecs.StartsRefresh(samples))
                Read(ref file, FindKeyframe(time - 1, -margin).Index, index + margin);
        }
    }

    private ReadOnlySpan<byte> Read(scoped ref VideoFile file, long first, long last)
    {
        var (start, end) = Locate(first, last);
        return file.Read(start, end - start);
    }

    // Returns the last keyframe that is shown no later than some frames after a time.
    private (long Index, long Time) FindKeyframe(long target, int frames)
    {
        var keys = Find(_table, "stss"u8);
        var clock = new Clock(_table);
        var (next, found) = (8L, (Index: 0L, Time: 0L));
        for (var index = 0L; index < Count; index++)
        {
            var (time, duration) = clock.Next();
            if (!keys.IsEmpty && ReadNumber(keys, next) != index + 1) continue;
            if (time > target + (frames * duration) && index > 0) break;
            (found, next) = ((index, time), next + sizeof(int));
        }
        return found;
    }

    // Returns the frame that is shown first from a time on, or the last one.
    private long FindFrame(long target)
    {
        var clock = new Clock(_table);
        var found = (Index: Count, Time: long.MaxValue);
        for (var index = 0L; index < Count && index <= found.Index + ReorderMax; index++)
        {
            var time = clock.Next().Time;
            if (time >= target && time < found.Time) found = (index, time);
        }
        return found.Index;
    }

    private FileRange Locate(long first, long last)
    {
        var wide = Find(_table, "co64"u8);
        var offsets = wide.IsEmpty ? Find(_table, "stco"u8) : wide;
        var groups = Find(_table, "stsc"u8);
        var (index, group, range) = (0L, 8L, new FileRange(long.MaxValue, 0));
        last = Math.Min(last, Count - 1);
        var chunks = Math.Min(ReadNumber(offsets, 4), offsets.Length / sizeof(int));
        for (var chunk = 0L; index <= last && chunk < chunks; chunk++)
        {
            // Each group has the number of its first chunk, from 1, and the number of samples per chunk.
            if (ReadNumber(groups, group + 12) == chunk + 1) group += 12;
            var at = ReadNumber(offsets, 8 + (chunk * (wide.IsEmpty ? 4 : 8)), !wide.IsEmpty);
            for (var left = ReadNumber(groups, group + 4); left > 0 && index <= last; left--, index++)
            {
                var end = at + GetSize(index);
                if (index >= first) range = new(Math.Min(range.Start, at), Math.Max(range.End, end));
                at = end;
            }
        }
        return range.End == 0 ? default : range;
    }

    private long GetSize(long index) =>
        ReadNumber(_sizes, 4) is > 0 and var common ? common : ReadNumber(_sizes, 12 + (index * sizeof(int)));

    /// <summary>Enumerates the presentation times of the samples, in decoding order.</summary>
    private ref struct Clock(ReadOnlySpan<byte> table)
    {
        private Runs _durations = new(Find(table, "stts"u8));
        private Runs _delays = new(Find(table, "ctts"u8));
        private long _time;

        public (long Time, long Duration) Next()
        {
            var (time, duration) = (_time + _delays.Next(), _durations.Next());
            _time += duration;
            return (time, duration);
        }
    }

    /// <summary>Enumerates a list of pairs of a count and a value. Continues with zeros.</summary>
    private ref struct Runs(ReadOnlySpan<byte> box)
    {
        private readonly ReadOnlySpan<byte> _box = box;
        private int _at;
        private long _left;

        public long Next()
        {
            while (_left == 0 && _at < _box.Length) _left = ReadNumber(_box, _at += 8);
            if (_left > 0) _left--;
            return (int)ReadNumber(_box, _at + 4L);
        }
    }
}
