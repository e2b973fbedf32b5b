using System.Runtime.InteropServices;

namespace Millrace.Kernel.Video;

// FFmpeg has no accessor functions. These are the offsets of its public fields on 64-bit processors, which change
// between major versions of libavformat: 59 (FFmpeg 5.1), 60 (6), 61 (7), 62 (8) and 63 (9).

/// <summary>AVRational.</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly struct Rational
{
    private readonly int _numerator;
    private readonly int _denominator;

    /// <summary>The value, or null unless it is positive.</summary>
    public double? Value => _numerator > 0 && _denominator > 0 ? (double)_numerator / _denominator : null;
}

/// <summary>AVPacket.</summary>
[StructLayout(LayoutKind.Explicit)]
internal unsafe struct Packet
{
    [FieldOffset(8)] public long Time;
    [FieldOffset(16)] public readonly long DecodingTime;
    [FieldOffset(24)] public readonly byte* Data;
    [FieldOffset(32)] public readonly int Size;
    [FieldOffset(36)] public readonly int Stream;
    [FieldOffset(72)] public readonly long Position;
}

/// <summary>AVFrame, which starts with the pointers to its planes.</summary>
[StructLayout(LayoutKind.Explicit)]
internal readonly struct Frame
{
    public const int StridesAt = 64;

    private const int InterlacedFlag = 8;

    [FieldOffset(104)] public readonly int Width;
    [FieldOffset(108)] public readonly int Height;
    [FieldOffset(116)] public readonly int PixelFormat;
    [FieldOffset(136)] public readonly long Time;
    [FieldOffset(188)] private readonly int _interlaced59;
    [FieldOffset(276)] private readonly int _flags62;
    [FieldOffset(280)] private readonly FrameColor _color62;
    [FieldOffset(292)] private readonly int _flags61;
    [FieldOffset(296)] private readonly FrameColor _color61;
    [FieldOffset(320)] private readonly FrameColor _color59;

    public FrameColor Color => FFmpegLibrary.Version!.Major switch { >= 62 => _color62, 61 => _color61, _ => _color59 };

    /// <summary>Whether the even and the odd rows were recorded at different times.</summary>
    public bool IsInterlaced => FFmpegLibrary.Version!.Major switch
    {
        >= 62 => (_flags62 & InterlacedFlag) != 0,
        61 => (_flags61 & InterlacedFlag) != 0,
        _ => _interlaced59 != 0,
    };

    /// <summary>Reads the flags of AVPixFmtDescriptor.</summary>
    public unsafe bool HasAlpha => (*(long*)(FFmpegLibrary.av_pix_fmt_desc_get(PixelFormat) + 16) & 0x80) != 0;
}

/// <summary>The range, and the code points of ITU-T H.273.</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct FrameColor(int Range, int Primaries, int Transfer, int Matrix)
{
    public bool IsFullRange => Range == 2;
}

/// <summary>AVFormatContext.</summary>
internal readonly unsafe record struct Container(nint Address)
{
    public ref nint Input => ref *(nint*)(Address + 32);

    public ReadOnlySpan<Track> Tracks => new(*(Track**)(Address + 48), *(int*)(Address + 44));

    public long Microseconds => *(long*)(Address + (IsFrom61 ? 104 : 72));

    public nint Tags => *(nint*)(Address + (IsFrom61 ? 192 : 176));

    internal static bool IsFrom61 => FFmpegLibrary.Version!.Major >= 61;
}

/// <summary>AVStream and its AVCodecParameters.</summary>
internal readonly unsafe record struct Track(nint Address)
{
    private const int CoverArt = 0x400;
    private const int Default = 1;

    public nint Parameters => *(nint*)(Address + (IsOldest ? 208 : 16));

    public Rational TimeBase => *(Rational*)Common;

    public long Duration => *(long*)(Common + 16);

    public bool IsVideo => Type == 0 && (*(int*)(Common + 32) & CoverArt) == 0;

    public bool IsDefault => (*(int*)(Common + 32) & Default) != 0;

    public ref int Discard => ref *(int*)(Common + 36);

    public nint Tags => *(nint*)(Common + 48);

    public Rational FrameRate => *(Rational*)(Common + 56);

    public int Type => *(int*)Parameters;

    public string Codec => Marshal.PtrToStringUTF8(FFmpegLibrary.avcodec_get_name(*(int*)(Parameters + 4)))!;

    /// <summary>The letters and digits of the four-character code of the codec.</summary>
    public string CodecTag => string.Concat(
        System.Text.Encoding.ASCII.GetString((byte*)Parameters + 8, 4).Where(char.IsAsciiLetterOrDigit));

    public long BitRate => *(long*)(Parameters + (Container.IsFrom61 ? 48 : 32));

    public int SampleRate => *(int*)(Parameters + (Container.IsFrom61 ? 152 : 116));

    /// <summary>Starts with the order of the channels, which is 0 if it is unknown, and their number.</summary>
    public int* GetChannelLayout() => (int*)(Parameters + (Container.IsFrom61 ? 128 : 144));

    private static bool IsOldest => FFmpegLibrary.Version!.Major == 59;

    // From the time base on, the fields have the same order in all versions.
    private nint Common => Address + (IsOldest ? 16 : 32);
}
