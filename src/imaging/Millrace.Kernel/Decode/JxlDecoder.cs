using Millrace.Imaging.Formats.Jxl;
using Millrace.Jpeg.Buffers;
using static Millrace.Kernel.Decode.JxlLibrary;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Decodes JPEG XL with libjxl and applies the orientation. Only the first frame of an animation is decoded.
/// </summary>
internal sealed unsafe class JxlDecoder : IDisposable
{
    private const int ProfileBytesMax = 4 * 1024 * 1024;

    private readonly nint _decoder = JxlDecoderCreate(0);
    private readonly int[] _information = new int[InfoFields];
    private EmbeddedMetadata _notes = EmbeddedMetadata.None;
    private PooledBuffer<byte>? _pixels;
    private PooledBuffer<byte>? _black;
    private bool _isDeep;

    private int Channels => _information[ColorChannels] + (_information[AlphaBits] > 0 ? 1 : 0);

    private long PixelCount => (long)(uint)_information[Width] * (uint)_information[Height];

    /// <summary>Decodes a JPEG XL image to pixels, or to a TIFF if the image is CMYK.</summary>
    /// <param name="pixelsMax">The maximum number of pixels to decode, regardless of what the header declares.</param>
    public static SourceFile Decode(byte[] bytes, long pixelsMax)
    {
        fixed (byte* start = bytes)
        {
            using var decoder = new JxlDecoder();
            _ = JxlDecoderSubscribeEvents(decoder._decoder, BasicInfo | ColorEncoding | FullImage);
            _ = JxlDecoderSetUnpremultiplyAlpha(decoder._decoder, 1);
            // The input stays open, so that libjxl distinguishes a truncated file from one that it cannot decode.
            _ = JxlDecoderSetInput(decoder._decoder, start, (nuint)bytes.Length);
            return decoder.Run(bytes, pixelsMax);
        }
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
            switch (JxlDecoderProcessInput(_decoder))
            {
                case BasicInfo:
                    Check(JxlDecoderGetBasicInfo(_decoder, _information));
                    if (PixelCount > pixelsMax) throw ImageDecodeException.Damaged("JPEG XL");
                    break;
                case ColorEncoding:
                    _notes = SelectColorsAndReadMetadata(bytes);
                    break;
                case NeedImageBuffer:
                    SetBuffers();
                    break;
                case FullImage:
                    return GetResult();
                case NeedMoreInput:
                    throw ImageDecodeException.Damaged("JPEG XL");
                default:
                    throw CreateDecodingError();
            }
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
        if (_pixels is not null) throw CreateLibraryError();
        var black = JxlBlackChannel.Find(_decoder, _information[ExtraChannels], _notes.Profile);
        _isDeep = _information[Bits] > 8 && black is null;
        var format = new PixelFormat(Channels, _isDeep);
        Check(JxlDecoderImageOutBufferSize(_decoder, format, out var size));
        // The buffers are native memory, so their addresses stay valid.
        _pixels = SourceFile.CreateBuffer((long)size);
        fixed (byte* start = _pixels.Span) Check(JxlDecoderSetImageOutBuffer(_decoder, format, start, size));
        if (black is not { } index) return;
        _black = SourceFile.CreateBuffer(PixelCount);
        _black.Span.Clear();
        fixed (byte* start = _black.Span)
            Check(JxlDecoderSetExtraChannelBuffer(_decoder, format, start, (nuint)PixelCount, index));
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
