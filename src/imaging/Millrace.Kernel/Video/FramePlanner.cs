using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Video;
using Millrace.Kernel.Decode;
using static Millrace.Kernel.Video.FFmpegLibrary;

namespace Millrace.Kernel.Video;

/// <summary>The way to one frame. Times are in the time base of the track.</summary>
/// <param name="SeekTime">The time at which seeking finds the first packet.</param>
/// <param name="Time">The time of the frame.</param>
/// <param name="Frames">The number of packets up to and including that of the frame.</param>
/// <param name="Bytes">The size of those packets.</param>
internal sealed record FramePlan(long SeekTime, long Time, long Frames, long Bytes)
{
    /// <summary>Whether the packets end before their first intra refresh does.</summary>
    public bool IsRefreshing { get; init; }
}

/// <summary>Chooses the frame for a still from the times and sizes of the packets, without decoding any.</summary>
internal sealed unsafe class FramePlanner(
    ReadOnlyMemory<byte> source, ImageFormat format, VideoTrack track, Rational timeBase, VideoStill still,
    DecodeBudget budget)
{
    // The number of packets that are examined after the limit on frames, which is more than codecs reorder.
    private const int Lookahead = 32;

    private readonly ReadOnlyMemory<byte> _source = source;
    private readonly bool _wantsKeyframe = still.IsKeyframe;
    private readonly TrackTime _time = VideoProbe.Locate(source.Span, (double)still.Second);

    /// <summary>The error for a frame that exceeds the budget.</summary>
    public static ImageDecodeException TooDistant() => new(
        ConversionFailure.TooManyFrames,
        "The frame is too far from its keyframe to be decoded within Worker:Pool:ConversionTimeout, Limits:FramesMax "
        + "and Limits:MemoryBytesMax.");

    /// <exception cref="ImageDecodeException">The frame is missing or exceeds the budget.</exception>
    public FramePlan Plan()
    {
        var time = ToTicks(_time.Second);
        var plan = Find(time, _wantsKeyframe ? ToTicks(_time.Start) : time) ?? throw Incomplete();
        return budget.Allows(plan, track) ? plan : throw TooDistant();
    }

    private static ImageDecodeException Incomplete() => ImageDecodeException.Damaged("video");

    private long ToTicks(double second) => (long)Math.Round(second / (timeBase.Value ?? 1));

    private FramePlan? Find(long seekTime, long target)
    {
        var (plan, keyTime, startsRefresh) = Scan(seekTime, target);
        if (plan is null || !startsRefresh) return plan;
        return Scan(keyTime - 1, plan.Time) is ({ } longer, var earlier, _) && earlier < keyTime
            ? longer
            : plan with { IsRefreshing = true };
    }

    // Each scan has its own demuxer, because not every file allows seeking back.
    private (FramePlan? Plan, long KeyTime, bool StartsRefresh) Scan(long seekTime, long target)
    {
        using var demuxer = new VideoDemuxer(_source, format);
        var packet = av_packet_alloc();
        try
        {
            demuxer.SeekTo(seekTime);
            if (!demuxer.TryRead(packet)) return default;
            var keyTime = packet->Time;
            var refreshes = demuxer.Track.Codec == "h264" && VideoCodecs.StartsRefresh(new(packet->Data, packet->Size));
            return (Follow(demuxer, packet, seekTime, Math.Max(target, keyTime)), keyTime, refreshes);
        }
        finally
        {
            av_packet_free(ref packet);
        }
    }

    // Returns the first frame that is shown from a time on, or the last frame, or null at a gap in an excerpt.
    private FramePlan? Follow(VideoDemuxer demuxer, Packet* packet, long seekTime, long target)
    {
        var (read, isReached) = (new FramePlan(seekTime, Time: 0, Frames: 0, Bytes: 0), false);
        var (shown, framesMax) = (new List<FramePlan>(), budget.GetFramesMax(track) + Lookahead);
        var end = framesMax;
        do
        {
            read = read with { Time = packet->Time, Frames = read.Frames + 1, Bytes = read.Bytes + packet->Size };
            isReached |= read.Time >= target;
            if (read.Time < ToTicks(_time.End) || shown.Count == 0) shown.Add(read);
            if (isReached) end = Math.Min(end, read.Frames + Lookahead);
        }
        while (read.Frames < end && demuxer.TryRead(packet));
        var best = shown.Where(each => each.Time >= target).MinBy(each => each.Time) ?? shown.MaxBy(each => each.Time);
        if (isReached) return best;
        return read.Frames == framesMax ? read : CheckEnd(demuxer, best);
    }

    private FramePlan? CheckEnd(VideoDemuxer demuxer, FramePlan? last) =>
        !demuxer.IsCutShort && !track.IsTruncated ? last : demuxer.IsBeforeGap ? null : throw Incomplete();
}
