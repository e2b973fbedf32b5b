using System.Globalization;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Video;
using Millrace.Kernel.Decode;
using static Millrace.Kernel.Video.FFmpegLibrary;

namespace Millrace.Kernel.Video;

/// <summary>Decodes a video from a keyframe to one frame, on one thread.</summary>
internal sealed unsafe class FrameDecoder(VideoDemuxer demuxer, ImageLimits limits) : IDisposable
{
    // A decoder keeps up to 16 reference frames, each with up to 6 bytes per pixel.
    private const int BytesPerPixel = 100;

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

    private long PixelsMax => Math.Min(limits.PixelsMax, limits.MemoryBytesMax / BytesPerPixel);

    /// <summary>Returns the frame, which is valid until this instance is disposed.</summary>
    /// <exception cref="ImageDecodeException">The frame cannot be decoded within the limits.</exception>
    public Frame* Decode(VideoStill still, VideoTrack track)
    {
        Open(track);
        var target = (long)Math.Round((double)still.Second / (demuxer.Track.TimeBase.Value ?? 1));
        demuxer.SeekTo(target);
        var framesMax = Math.Min(limits.FramesMax, limits.PixelsAllFramesMax / (track.Width * track.Height));
        var (packets, hasFrame) = (0, false);
        while (avcodec_receive_frame(_context, _next) is var result and not EndOfFile)
        {
            if (result == 0)
            {
                var shown = _next;
                _next = _frame;
                _frame = shown;
                hasFrame = true;
                if (still.IsKeyframe || shown->Time >= target) return shown;
            }
            else if (packets++ > framesMax)
            {
                throw CreateDistanceError(framesMax);
            }
            else if (!TrySend(result))
            {
                throw ImageDecodeException.Damaged("video");
            }
        }
        return hasFrame && IsAtEnd(track) ? _frame : throw ImageDecodeException.Damaged("video");
    }

    public void Dispose()
    {
        avcodec_free_context(ref _context);
        av_packet_free(ref _packet);
        av_frame_free(ref _frame);
        av_frame_free(ref _next);
    }

    private bool IsAtEnd(VideoTrack track) => !demuxer.IsCutShort && !track.IsTruncated;

    // Null makes the decoder return the frames that it has delayed.
    private bool TrySend(int lastResult) =>
        lastResult == TryAgain && avcodec_send_packet(_context, demuxer.TryRead(_packet) ? _packet : null) >= 0;

    private void Open(VideoTrack track)
    {
        var name = demuxer.Track.Codec;
        var codec = Decoders.TryGetValue(name, out var decoder) ? avcodec_find_decoder_by_name(decoder) : 0;
        if (codec == 0)
        {
            var supported = Decoders.Keys.Where(each => avcodec_find_decoder_by_name(Decoders[each]) != 0);
            throw ImageDecodeException.Unsupported(
                $"The video codec {name} is not supported. Use {string.Join(", ", supported)}.");
        }
        if (track.Width * track.Height > PixelsMax)
        {
            throw new ImageDecodeException(ConversionFailure.TooManyPixels, FormattableString.Invariant(
                $"The video has {track.Width} × {track.Height} pixels; at most {PixelsMax:N0} are allowed."));
        }
        _context = avcodec_alloc_context3(codec);
        if (avcodec_parameters_to_context(_context, demuxer.Track.Parameters) < 0
            || av_opt_set(_context, "max_pixels", PixelsMax.ToString(CultureInfo.InvariantCulture), 0) < 0
            || av_opt_set(_context, "threads", "1", 0) < 0 || avcodec_open2(_context, codec, 0) < 0)
        {
            throw ImageDecodeException.Damaged("video");
        }
    }

    private static ImageDecodeException CreateDistanceError(long framesMax) => new(
        ConversionFailure.TooManyFrames,
        FormattableString.Invariant($"The frame is more than {framesMax:N0} frames after a keyframe. ")
        + "Request the keyframe (video-keyframe or vtk), or another time.");
}
