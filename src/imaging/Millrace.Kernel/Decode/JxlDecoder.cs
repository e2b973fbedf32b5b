using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Jxl;
using Millrace.Jpeg.Buffers;
using Millrace.Kernel.Pixels;
using static Millrace.Kernel.Decode.JxlLibrary;

namespace Millrace.Kernel.Decode;

/// <summary>Decodes JPEG XL with libjxl and applies the orientation.</summary>
internal sealed unsafe class JxlDecoder(FrameRange frames) : IDisposable
{
    private const int ProfileBytesMax = 4 * 1024 * 1024;

    private readonly nint _decoder = JxlDecoderCreate(0);
    private readonly int[] _information = new int[InfoFields];
    private readonly List<double> _durations = [];
    private EmbeddedMetadata _notes = EmbeddedMetadata.None;
    private PooledBuffer<byte>? _pixels;
    private PooledBuffer<byte>? _black;
    private AnimationFile? _animation;
    private bool _isDeep;

    private bool IsStill => frames.End == 1;

    private int Channels =>
        IsStill ? _information[ColorChannels] + (_information[AlphaBits] > 0 ? 1 : 0) : AnimationFile.Rgba;

    private long PixelCount => (long)(uint)_information[Width] * (uint)_information[Height];

    /// <summary>
    /// Decodes the first frame to pixels, or to a TIFF if it is CMYK, and other frames to an
    /// <see cref="AnimationFile"/>.
    /// </summary>
    /// <param name="pixelsMax">The maximum number of pixels to decode, regardless of what the header declares.</param>
    public static SourceFile Decode(byte[] bytes, long pixelsMax, FrameRange frames)
    {
        fixed (byte* start = bytes)
        {
            using var decoder = new JxlDecoder(frames);
            _ = JxlDecoderSubscribeEvents(decoder._decoder, BasicInfo | ColorEncoding | FrameHeader | FullImage);
            _ = JxlDecoderSetUnpremultiplyAlpha(decoder._decoder, 1);
            // The input stays open, so that libjxl distinguishes a truncated file from one that it cannot decode.
            _ = JxlDecoderSetInput(decoder._decoder, start, (nuint)bytes.Length);
            return decoder.Run(bytes, pixelsMax);
        }
    }

    /// <summary>Counts the frames that a viewer shows, without decoding their pixels.</summary>
    public static int CountFrames(byte[] bytes)
    {
        fixed (byte* start = bytes)
        {
            using var counter = new JxlDecoder(default);
            _ = JxlDecoderSubscribeEvents(counter._decoder, FrameHeader);
            _ = JxlDecoderSetInput(counter._decoder, start, (nuint)bytes.Length);
            for (var count = 0; count < ImageHeader.FramesCap; count++)
            {
                var status = JxlDecoderProcessInput(counter._decoder);
                if (status == Success) return count;
                if (status != FrameHeader) throw ImageDecodeException.Damaged("JPEG XL");
            }
            return ImageHeader.FramesCap;
        }
    }

    /// <summary>Rejects the later frames of an animation to which the limits could not be applied.</summary>
    /// <param name="framesUsed">The maximum number of frames that a request decodes.</param>
    public static void CheckCountable(ImageHeader header, int framesUsed)
    {
        if (framesUsed == 1 || !header.HasUncountedFrames) return;
        throw ImageDecodeException.Unsupported(
            "A JPEG XL animation with an ICC profile, a preview or reordered groups is not supported. Request only its "
            + "first frame.");
    }

    public void Dispose()
    {
        JxlDecoderDestroy(_decoder);
        _pixels?.Dispose();
        _black?.Dispose();
    }

    private SourceFile Run(byte[] bytes, long pixelsMax)
    {
        while (true)
        {
            var status = JxlDecoderProcessInput(_decoder);
            if (status != FullImage) Prepare(status, bytes, pixelsMax);
            else if (IsStill) return GetResult();
            else if (AddFrame() is { } animation) return animation;
        }
    }

    // Handles the events that precede the pixels of a frame.
    private void Prepare(int status, byte[] bytes, long pixelsMax)
    {
        switch (status)
        {
            case BasicInfo:
                Check(JxlDecoderGetBasicInfo(_decoder, _information));
                if (PixelCount > pixelsMax) throw ImageDecodeException.Damaged("JPEG XL");
                break;
            case ColorEncoding:
                _notes = SelectColorsAndReadMetadata(bytes);
                break;
            case FrameHeader:
                if (!IsStill) _durations.Add(ReadDuration());
                break;
            case NeedImageBuffer:
                SetBuffers();
                break;
            // Success means that the file has fewer frames than the probe has counted.
            case NeedMoreInput or Success:
                throw ImageDecodeException.Damaged("JPEG XL");
            default:
                throw CreateDecodingError();
        }
    }

    // libjxl requests the buffer when it has understood all headers, so a later error is corrupt data.
    private ImageDecodeException CreateDecodingError() =>
        _pixels is null ? CreateLibraryError() : ImageDecodeException.Damaged("JPEG XL");

    private EmbeddedMetadata SelectColorsAndReadMetadata(byte[] bytes)
    {
        if (_information[KeepsProfile] == 0) PreferSrgbToProfile(_decoder, _information[ColorChannels] < 3);
        var coding = ReadHdrCodePoints(_decoder);
        return new EmbeddedMetadata
        {
            Profile = coding is null ? ReadIccProfile(_decoder, ProfileBytesMax) : null,
            Coding = coding,
            Exif = BoxedExif.Read(JxlMetadata.Find(bytes, "Exif"u8)),
            Xmp = JxlMetadata.Find(bytes, "xml "u8),
        };
    }

    private void SetBuffers()
    {
        if (IsStill && _pixels is not null) throw CreateLibraryError();
        var black = JxlBlackChannel.Find(_decoder, _information[ExtraChannels], _notes.Profile);
        if (!IsStill && black is not null) throw ImageDecodeException.Unsupported("A CMYK animation is not supported.");
        _isDeep = IsStill && _information[Bits] > 8 && black is null;
        var format = new PixelFormat(Channels, _isDeep);
        Check(JxlDecoderImageOutBufferSize(_decoder, format, out var size));
        // The buffers are native memory, so their addresses stay valid.
        _pixels ??= SourceFile.CreateBuffer((long)size);
        fixed (byte* start = _pixels.Span) Check(JxlDecoderSetImageOutBuffer(_decoder, format, start, size));
        if (black is not { } index) return;
        _black = SourceFile.CreateBuffer(PixelCount);
        _black.Span.Clear();
        fixed (byte* start = _black.Span)
            Check(JxlDecoderSetExtraChannelBuffer(_decoder, format, start, (nuint)PixelCount, index));
    }

    // Returns milliseconds.
    private double ReadDuration()
    {
        var header = stackalloc uint[InfoFields];
        Check(JxlDecoderGetFrameHeader(_decoder, header));
        return Math.Min(int.MaxValue, 1000.0 * header[0] * _information[SecondsOfTicks] / _information[Ticks]);
    }

    // Returns null until the last frame has been added.
    private SourceFile? AddFrame()
    {
        var index = _durations.Count - 1;
        _animation ??= new(_information[Width], _information[Height], frames);
        if (index >= frames.First) _pixels!.Span.CopyTo(_animation.GetFrame(index));
        if (index + 1 < frames.End) return null;
        var plays = (int)Math.Min((uint)_information[Plays], ushort.MaxValue);
        return _animation.Write(_durations, plays, GetAnimationProfile());
    }

    // A grayscale profile does not apply to RGBA.
    private byte[]? GetAnimationProfile()
    {
        if (_notes.Coding is var (primaries, transfer))
            return IccProfileBuilder.Build(ColorDescription.FromCodePoints(primaries, transfer)!);
        return _information[ColorChannels] < 3 ? null : _notes.Profile;
    }

    private SourceFile GetResult()
    {
        var (width, height) = (_information[Width], _information[Height]);
        return _black is null
            ? SourceFile.FromPixels(_pixels!.Memory, width, height, Channels, _isDeep ? 16 : 8, _notes)
            : SourceFile.Probe(JxlBlackChannel.ToTiff(_pixels!.Span, _black.Span, width, _notes.Profile!));
    }

    private static void Check(int status)
    {
        if (status != Success) throw CreateLibraryError();
    }

    private static ImageDecodeException CreateLibraryError() =>
        ImageDecodeException.RejectedByLibrary("JPEG XL", $"libjxl {JxlLibrary.Version}");
}
