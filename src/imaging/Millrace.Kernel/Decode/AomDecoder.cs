using System.Runtime.InteropServices;
using Millrace.Imaging.Formats.Heif;

namespace Millrace.Kernel.Decode;

/// <summary>Decodes AV1 pictures with the system's libaom (aom_decoder.h).</summary>
internal static unsafe partial class AomDecoder
{
    private const string Library = "libaom.so.3";

    // The context has 56 bytes.
    private const int ContextWords = 32;

    // The library rejects callers whose ABI number differs from its own, although every 3.x has these structures.
    private const int AbiFirst = 22;
    private const int AbiLast = 42;
    private const int AbiMismatch = 3;

    /// <inheritdoc cref="Av1Decoder.Decode"/>
    public static bool Decode(IEnumerable<ReadOnlyMemory<byte>> frames, long pixelsMax, TileConsumer consumer)
    {
        var context = stackalloc long[ContextWords];
        if (!Initialize(context)) return false;
        try
        {
            foreach (var frame in frames)
            {
                var picture = DecodeFrame(context, frame.Span, pixelsMax);
                if (picture is null || !consumer(Describe(picture))) return false;
            }
            return true;
        }
        finally
        {
            _ = aom_codec_destroy(context);
        }
    }

    /// <summary>Returns whether the headers of a first frame are valid. Decodes only a few blocks of pixels.</summary>
    public static bool AcceptsHeaders(ReadOnlySpan<byte> frame, long pixelsMax)
    {
        var context = stackalloc long[ContextWords];
        if (!Initialize(context)) return false;
        try
        {
            if (DecodeFrame(context, Av1Units.CutAfterHeaders(frame), pixelsMax) is not null) return true;
            var detail = Marshal.PtrToStringUTF8(aom_codec_error_detail(context)) ?? "";
            return detail.StartsWith("Failed to decode tile data", StringComparison.Ordinal)
                || detail.StartsWith("Truncated packet or corrupt tile", StringComparison.Ordinal);
        }
        finally
        {
            _ = aom_codec_destroy(context);
        }
    }

    private static bool Initialize(long* context)
    {
        var settings = new Settings(Threads: 1, Width: 0, Height: 0, AllowsEightBits: 1);
        for (var abi = AbiFirst; abi <= AbiLast; abi++)
        {
            var status = aom_codec_dec_init_ver(context, aom_codec_av1_dx(), settings, 0, abi);
            if (status != AbiMismatch) return status == 0;
        }
        return false;
    }

    private static Picture* DecodeFrame(long* context, ReadOnlySpan<byte> data, long pixelsMax)
    {
        // The size remains 0 for a frame without a sequence header.
        var stream = default(StreamInfo);
        _ = aom_codec_peek_stream_info(aom_codec_av1_dx(), data, (nuint)data.Length, ref stream);
        if ((long)stream.Width * stream.Height > pixelsMax) return null;
        if (aom_codec_decode(context, data, (nuint)data.Length, 0) != 0) return null;
        nint iterator = 0;
        return aom_codec_get_frame(context, ref iterator);
    }

    private static DecodedTile Describe(Picture* picture) => new(
        picture->Width, picture->Height, picture->IsGray != 0 ? 0 : 3 - picture->ShiftAcross - picture->ShiftDown,
        [(picture->Y, picture->LumaStride), (picture->Cb, picture->ChromaStride), (picture->Cr, picture->ChromaStride)],
        new CodePoints(picture->Primaries, picture->Transfer, picture->Matrix, picture->Range != 0), picture->Bits);

    [LibraryImport(Library)]
    private static partial nint aom_codec_av1_dx();

    [LibraryImport(Library)]
    private static partial int aom_codec_dec_init_ver(
        long* context, nint codec, in Settings settings, long flags, int abi);

    [LibraryImport(Library)]
    private static partial int aom_codec_peek_stream_info(
        nint codec, ReadOnlySpan<byte> data, nuint size, ref StreamInfo stream);

    [LibraryImport(Library)]
    private static partial int aom_codec_decode(long* context, ReadOnlySpan<byte> data, nuint size, nint state);

    [LibraryImport(Library)]
    private static partial Picture* aom_codec_get_frame(long* context, ref nint iterator);

    [LibraryImport(Library)]
    private static partial nint aom_codec_error_detail(long* context);

    [LibraryImport(Library)]
    private static partial int aom_codec_destroy(long* context);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Settings(int Threads, int Width, int Height, int AllowsEightBits);

    [StructLayout(LayoutKind.Explicit, Size = 64)]
    private struct StreamInfo
    {
        [FieldOffset(0)] public uint Width;
        [FieldOffset(4)] public uint Height;
    }

    [StructLayout(LayoutKind.Explicit)]
    private struct Picture
    {
        [FieldOffset(4)] public int Primaries;
        [FieldOffset(8)] public int Transfer;
        [FieldOffset(12)] public int Matrix;
        [FieldOffset(16)] public int IsGray;
        [FieldOffset(24)] public int Range;
        [FieldOffset(36)] public int Bits;
        [FieldOffset(40)] public int Width;
        [FieldOffset(44)] public int Height;
        [FieldOffset(56)] public int ShiftAcross;
        [FieldOffset(60)] public int ShiftDown;
        [FieldOffset(64)] public nint Y;
        [FieldOffset(72)] public nint Cb;
        [FieldOffset(80)] public nint Cr;
        [FieldOffset(88)] public int LumaStride;
        [FieldOffset(92)] public int ChromaStride;
    }
}
