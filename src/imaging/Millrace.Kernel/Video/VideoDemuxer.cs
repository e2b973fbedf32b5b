using System.Runtime.InteropServices;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Video;
using Millrace.Kernel.Decode;
using static Millrace.Kernel.Video.FFmpegLibrary;

namespace Millrace.Kernel.Video;

/// <summary>
/// Reads the packets of a video from memory. The demuxer is chosen by the header probe and may open nothing else, so
/// playlists and references to other files are never followed.
/// </summary>
internal sealed unsafe class VideoDemuxer : IDisposable
{
    private const int BufferBytes = 32 * 1024;
    private const int AskForSize = 0x10000;
    private const int SeekBackward = 1;
    private const int DiscardAll = 48;

    // FFmpeg reads ahead, and crosses short gaps instead of seeking. The gaps of an excerpt therefore read as zeros,
    // up to this number of bytes.
    private const int ZerosMax = 4 * 1024 * 1024;

    private readonly ReadOnlyMemory<byte> _bytes;
    private readonly nint _self;
    private nint _input;
    private nint _context;
    private long _position;
    private long _zeros;
    private long? _soughtTime;

    /// <exception cref="ImageDecodeException">The container is damaged.</exception>
    public VideoDemuxer(ReadOnlyMemory<byte> bytes, ImageFormat format)
    {
        (_bytes, _self) = (bytes, GCHandle.ToIntPtr(GCHandle.Alloc(this)));
        _input = avio_alloc_context(av_malloc(BufferBytes), BufferBytes, 0, _self, &Read, 0, &Seek);
        _context = avformat_alloc_context();
        Container.Input = _input;
        var demuxer = av_find_input_format(format is ImageFormat.Mp4 or ImageFormat.Mov ? "mov" : "matroska");
        if (demuxer != 0 && av_opt_set(_context, "protocol_whitelist", "none", 0) == 0
            && avformat_open_input(ref _context, "", demuxer, 0) == 0)
        {
            Index = Array.FindIndex(Container.Tracks.ToArray(), track => track.IsVideo);
        }
        if (Index >= 0) return;
        Dispose();
        throw ImageDecodeException.Damaged(format.Title());
    }

    public Container Container => new(_context);

    /// <summary>The first video track.</summary>
    public Track Track => Container.Tracks[Index];

    /// <summary>Whether reading ended before the end of the track.</summary>
    public bool IsCutShort { get; private set; }

    private int Index { get; } = -1;

    /// <summary>Moves to the last keyframe up to a time. Stays at the start if that is impossible.</summary>
    public void SeekTo(long time)
    {
        foreach (var track in Container.Tracks)
        {
            if (track != Track) track.Discard = DiscardAll;
        }
        _ = av_seek_frame(_context, Index, time, SeekBackward);
        (_zeros, _soughtTime) = (0, time);
    }

    /// <summary>Reads the next packet of the video track. Returns false unless there is a whole one.</summary>
    public bool TryRead(Packet* packet)
    {
        var isWhole = TryReadNext(packet);
        // FFmpeg seeks by decoding time, so it can find a keyframe that is shown after the wanted frame.
        if (_soughtTime is { } time && packet->Time > time && packet->DecodingTime != long.MinValue
            && packet->DecodingTime < packet->Time)
        {
            SeekTo(time - (packet->Time - packet->DecodingTime));
            isWhole = TryReadNext(packet);
        }
        _soughtTime = null;
        return isWhole;
    }

    public void Dispose()
    {
        avformat_close_input(ref _context);
        // FFmpeg may have replaced the buffer, whose address is the second field.
        av_free(((nint*)_input)[1]);
        avio_context_free(ref _input);
        GCHandle.FromIntPtr(_self).Free();
    }

    private bool TryReadNext(Packet* packet)
    {
        int result;
        do
        {
            av_packet_unref(packet);
            result = av_read_frame(_context, packet);
        }
        while (result >= 0 && packet->Stream != Index);
        var isWhole = result >= 0 && new VideoFile(_bytes.Span).From(packet->Position, out _).Length >= packet->Size;
        IsCutShort = !isWhole && result != EndOfFile;
        return isWhole;
    }

    [UnmanagedCallersOnly]
    private static int Read(nint state, byte* buffer, int size)
    {
        var self = (VideoDemuxer)GCHandle.FromIntPtr(state).Target!;
        var present = new VideoFile(self._bytes.Span).From(self._position, out var gap);
        var count = (int)Math.Min(size, present.IsEmpty ? Math.Min(gap, ZerosMax - self._zeros) : present.Length);
        if (count <= 0) return EndOfFile;
        if (present.IsEmpty)
        {
            new Span<byte>(buffer, count).Clear();
            self._zeros += count;
        }
        else
        {
            present[..count].CopyTo(new(buffer, count));
        }
        self._position += count;
        return count;
    }

    // FFmpeg converts relative positions before it calls this function.
    [UnmanagedCallersOnly]
    private static long Seek(nint state, long offset, int origin)
    {
        var self = (VideoDemuxer)GCHandle.FromIntPtr(state).Target!;
        if ((origin & AskForSize) != 0) return new VideoFile(self._bytes.Span).Length;
        return (origin & 3) == 0 && offset >= 0 ? self._position = offset : -1;
    }
}
