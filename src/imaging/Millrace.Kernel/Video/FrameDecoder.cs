using System.Globalization;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats.Video;
using Millrace.Kernel.Decode;
using static Millrace.Kernel.Video.FFmpegLibrary;

namespace Millrace.Kernel.Video;

/// <summary>Decodes a video from a keyframe to one frame, on one thread.</summary>
internal sealed unsafe class FrameDecoder(VideoDemuxer demuxer, VideoTrack track, DecodeBudget budget) : IDisposable
{
    // A decoder returns a frame at most this many packets late.
    private const int DelayMax = 17;

    private const int Bt709 = 1;
    private const int Unspecified = 2;
    private const int HighDefinitionRows = 720;

    // The allowed codecs and their decoders. FFmpeg's own AV1 decoder works only with graphics hardware.
    private static readonly Dictionary<string, string> Decoders = new(StringComparer.Ordinal)
    {
        ["h264"] = "h264",
        ["hevc"] = "hevc",
        ["vp8"] = "vp8",
        ["vp9"] = "vp9",
        ["av1"] = "libdav1d",
        ["mpeg4"] = "mpeg4",
        ["prores"] = "prores",
        ["mjpeg"] = "mjpeg",
    };

    private Packet* _packet = av_packet_alloc();
    private Frame* _frame = av_frame_alloc();
    private Frame* _next = av_frame_alloc();
    private nint _context;
    private long _containerMatrix;

    /// <summary>Returns the frame, which is valid until this instance is disposed.</summary>
    /// <exception cref="ImageDecodeException">The frame cannot be decoded within the limits.</exception>
    public Frame* Decode(FramePlan plan)
    {
        Open(plan);
        demuxer.SeekTo(plan.SeekTime);
        var (packets, hasFrame) = (0, false);
        while (avcodec_receive_frame(_context, _next) is var result and not EndOfFile)
        {
            if (result == 0)
            {
                var shown = _next;
                _next = _frame;
                _frame = shown;
                hasFrame = true;
                if (shown->Time >= plan.Time) return shown;
            }
            else if (packets++ > budget.GetFramesMax(track) + DelayMax)
            {
                throw FramePlanner.TooDistant();
            }
            else if (!TrySend(result))
            {
                throw ImageDecodeException.Damaged("video");
            }
        }
        return hasFrame && IsAtEnd() ? _frame : throw ImageDecodeException.Damaged("video");
    }

    /// <summary>Returns the color encoding of the frame. A missing matrix is guessed as in Chromium.</summary>
    /// <param name="rows">The height of the frame with square pixels.</param>
    public FrameColor GetColor(long rows)
    {
        var (color, codec) = (_frame->Color, demuxer.Track.Codec);
        // VP8 cannot declare a matrix, but its decoder reports one.
        if (color.Matrix == Unspecified || codec == "vp8") color = color with { Matrix = (int)_containerMatrix };
        return color is { Matrix: Unspecified, IsFullRange: false } && rows >= HighDefinitionRows
            && codec is not ("vp9" or "av1")
                ? color with { Matrix = Bt709 }
                : color;
    }

    public void Dispose()
    {
        avcodec_free_context(ref _context);
        av_packet_free(ref _packet);
        av_frame_free(ref _frame);
        av_frame_free(ref _next);
    }

    private bool IsAtEnd() => !demuxer.IsCutShort && !track.IsTruncated;

    // Null makes the decoder return the frames that it has delayed.
    private bool TrySend(int lastResult) =>
        lastResult == TryAgain && avcodec_send_packet(_context, demuxer.TryRead(_packet) ? _packet : null) >= 0;

    private void Open(FramePlan plan)
    {
        var (codec, pixelsMax) = (FindDecoder(), budget.GetPixelsMax(plan.Frames));
        if (track.Width * track.Height > pixelsMax)
        {
            throw new ImageDecodeException(ConversionFailure.TooManyPixels, FormattableString.Invariant(
                $"The video has {track.Width} × {track.Height} pixels; at most {pixelsMax:N0} are allowed ")
                + "(Limits:PixelsMax, Limits:MemoryBytesMax).");
        }
        _context = avcodec_alloc_context3(codec);
        // FFmpeg would withhold complete frames just after an intra refresh, and at the end of an open group.
        var showsAll = demuxer.Track.Codec == "h264" && !plan.IsRefreshing;
        if (avcodec_parameters_to_context(_context, demuxer.Track.Parameters) < 0
            || (showsAll && av_opt_set(_context, "flags2", "+showall", 0) < 0)
            || av_opt_get_int(_context, "colorspace", 0, out _containerMatrix) < 0
            || av_opt_set(_context, "max_pixels", pixelsMax.ToString(CultureInfo.InvariantCulture), 0) < 0
            || av_opt_set(_context, "threads", "1", 0) < 0 || avcodec_open2(_context, codec, 0) < 0)
        {
            throw ImageDecodeException.Damaged("video");
        }
    }

    private nint FindDecoder()
    {
        var (name, decoder) = (demuxer.Track.Codec, track.HasAlpha) switch
        {
            // FFmpeg's own decoders ignore the alpha plane of WebM.
            ("vp8", true) => ("vp8 with alpha", "libvpx"),
            ("vp9", true) => ("vp9 with alpha", "libvpx-vp9"),
            ("none", _) => (demuxer.Track.CodecTag is { Length: > 0 } tag ? tag : "of this file", ""),
            var (other, _) => (other, Decoders.GetValueOrDefault(other, "")),
        };
        if (avcodec_find_decoder_by_name(decoder) is not 0 and var codec) return codec;
        var supported = Decoders.Keys.Where(each => avcodec_find_decoder_by_name(Decoders[each]) != 0);
        throw ImageDecodeException.Unsupported(
            $"The video codec {name} is not supported. The supported codecs are {string.Join(", ", supported)}.");
    }
}
