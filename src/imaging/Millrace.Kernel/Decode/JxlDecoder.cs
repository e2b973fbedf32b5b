using System.Runtime.InteropServices;
using Millrace.Imaging.Formats;
using static Millrace.Kernel.Decode.JxlLibrary;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Decodes JPEG XL with libjxl and applies the orientation. Only the first frame of an animation is decoded.
/// </summary>
internal static unsafe class JxlDecoder
{
    private const int ProfileBytesMax = 4 * 1024 * 1024;

    /// <summary>Decodes a JPEG XL image to an uncompressed PNG.</summary>
    /// <param name="pixelsMax">The maximum number of pixels to decode, regardless of what the header declares.</param>
    public static byte[] Decode(byte[] bytes, long pixelsMax)
    {
        var decoder = JxlDecoderCreate(0);
        fixed (byte* start = bytes)
        {
            try
            {
                _ = JxlDecoderSubscribeEvents(decoder, BasicInfo | ColorEncoding | FullImage);
                _ = JxlDecoderSetInput(decoder, start, (nuint)bytes.Length);
                JxlDecoderCloseInput(decoder);
                return Decode(decoder, bytes, pixelsMax);
            }
            finally
            {
                JxlDecoderDestroy(decoder);
            }
        }
    }

    private static byte[] Decode(nint decoder, byte[] bytes, long pixelsMax)
    {
        var information = stackalloc int[InfoFields];
        void* pixels = null;
        var notes = EmbeddedMetadata.None;
        PixelFormat format = default;
        try
        {
            while (true)
            {
                switch (JxlDecoderProcessInput(decoder))
                {
                    case BasicInfo when JxlDecoderGetBasicInfo(decoder, information) == Success
                        && (long)(uint)information[Width] * (uint)information[Height] <= pixelsMax:
                        format = new(
                            information[ColorChannels] + (information[AlphaBits] > 0 ? 1 : 0), information[Bits] > 8);
                        break;
                    case ColorEncoding:
                        notes = ReadMetadata(decoder, bytes);
                        break;
                    case NeedImageBuffer when JxlDecoderImageOutBufferSize(decoder, format, out var size) == Success:
                        pixels = NativeMemory.Alloc(size);
                        _ = JxlDecoderSetImageOutBuffer(decoder, format, pixels, size);
                        break;
                    case FullImage:
                        return Write((byte*)pixels, information, format, notes);
                    default:
                        throw ImageDecodeException.Damaged("JPEG XL");
                }
            }
        }
        finally
        {
            NativeMemory.Free(pixels);
        }
    }

    private static EmbeddedMetadata ReadMetadata(nint decoder, byte[] bytes)
    {
        var coding = ReadHdrCodePoints(decoder);
        return new EmbeddedMetadata
        {
            Profile = coding is null ? ReadIccProfile(decoder, ProfileBytesMax) : null,
            Coding = coding,
            Exif = BoxedExif.Read(JxlMetadata.Find(bytes, "Exif"u8)),
            Xmp = JxlMetadata.Find(bytes, "xml "u8),
        };
    }

    private static byte[] Write(byte* pixels, int* information, PixelFormat format, EmbeddedMetadata notes)
    {
        using var png = new UncompressedPngWriter(
            information[Width], information[Height], format.Channels, information[Bits] > 8 ? 16 : 8,
            notes);
        for (var y = 0; y < information[Height]; y++)
        {
            png.Add(new ReadOnlySpan<byte>(pixels + ((long)y * png.RowBytes), png.RowBytes));
        }
        return png.Finish();
    }
}
