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
    private readonly bool _isMatroska;
    private nint _input;
    private nint _context;
    private long _position;
    private long _zeros;
    private long? _soughtTime;
    private long? _partEnd;

    /// <param name="appliesEdits">
    /// Whether FFmpeg applies the edit list of an MP4. Durations are then right, but seeking is unreliable.
    /// </param>
    /// <exception cref="ImageDecodeException">The container is damaged.</exception>
    public VideoDemuxer(ReadOnlyMemory<byte> bytes, ImageFormat format, bool appliesEdits = false)
    {
        (_bytes, _self) = (bytes, GCHandle.ToIntPtr(GCHandle.Alloc(this)));
        _input = avio_alloc_context(av_malloc(BufferBytes), BufferBytes, 0, _self, &Read, 0, &Seek);
        _context = avformat_alloc_context();
        Container.Input = _input;
        _isMatroska = format is ImageFormat.Webm or ImageFormat.Matroska;
        var demuxer = av_find_input_format(_isMatroska ? "matroska" : "mov");
        nint options = 0;
        if (demuxer != 0 && av_opt_set(_context, "protocol_whitelist", "none", 0) == 0
            && av_dict_set(ref options, "ignore_editlist", appliesEdits ? "0" : "1", 0) >= 0
            && avformat_open_input(ref _context, "", demuxer, ref options) == 0)
        {
            Index = Container.Tracks.ToArray().Index().Where(each => each.Item.IsVideo)
                .OrderBy(each => !each.Item.IsDefault).Select(each => each.Index).FirstOrDefault(-1);
        }
        av_dict_free(ref options);
        if (Index >= 0) return;
        Dispose();
        throw ImageDecodeException.Damaged(format.Title());
    }

    public Container Container => new(_context);

    /// <summary>The video track that the header probe describes.</summary>
    public Track Track => Container.Tracks[Index];

    /// <summary>Whether reading ended before the end of the track.</summary>
    public bool IsCutShort { get; private set; }

    /// <summary>Whether the last packet is in a part of an excerpt that ends before the file does.</summary>
    public bool IsBeforeGap => _partEnd < new VideoFile(_bytes.Span).Length;

    private int Index { get; } = -1;

    /// <summary>Moves to the last keyframe up to a time, or else to the first keyframe.</summary>
    public void SeekTo(long time)
    {
        foreach (var track in Container.Tracks)
        {
            if (track != Track) track.Discard = DiscardAll;
        }
        if (av_seek_frame(_context, Index, time, SeekBackward) < 0) _ = av_seek_frame(_context, Index, time, 0);
        (_zeros, _soughtTime, _partEnd) = (0, time, null);
    }

    /// <summary>Reads the next packet of the video track. Returns false unless there is a whole one.</summary>
    public bool TryRead(Packet* packet)
    {
        var isWhole = TryReadNext(packet);
        // FFmpeg seeks by decoding time, so it can find a keyframe that is shown after the wanted frame.
        if (_soughtTime is { } time && packet->Time > time && packet->DecodingTime != long.MinValue
            && packet->DecodingTime < packet->Time)
        {
            SeekTo(packet->DecodingTime - 1);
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
        if (packet->Time == long.MinValue) packet->Time = packet->DecodingTime;
        return CheckWhole(packet, result);
    }

    private bool CheckWhole(Packet* packet, int result)
    {
        var present = new VideoFile(_bytes.Span).From(packet->Position, out _).Length;
        // At a gap, the Matroska demuxer reports the end of the file or silently continues in the next part.
        var isWhole = result >= 0 && present >= packet->Size && !(_isMatroska && packet->Position > _partEnd);
        if (isWhole) _partEnd = packet->Position + present;
        IsCutShort = !isWhole && (result != EndOfFile || (_isMatroska && IsBeforeGap));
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
        // If the segment index of an MP4 adds up to its size, FFmpeg looks for a keyframe in only one fragment, and
        // goes to the first frame if it finds none. The extra byte makes it read all fragments.
        if ((origin & AskForSize) != 0) return new VideoFile(self._bytes.Span).Length + (self._isMatroska ? 0 : 1);
        return (origin & 3) == 0 && offset >= 0 ? self._position = offset : -1;
    }
}
