using System.Runtime.InteropServices;
using Millrace.Imaging.Formats.Heif;

namespace Millrace.Kernel.Decode;

/// <summary>Decodes AV1 pictures with the system's dav1d, version 1.4 or later (dav1d.h).</summary>
internal static unsafe class Dav1dDecoder
{
    // The structures have about 100 to 300 bytes, depending on the version.
    private const int StructureWords = 128;
    private const int TryAgain = -11;

    // Earlier versions do not check how a tile ends, and decode most corrupt data to noise.
    private static readonly Version StrictSince = new(1, 4);

    private static nint Library;

    /// <summary>The library's version, or null if it is missing or too old. Set by <see cref="Load"/>.</summary>
    public static Version? Version { get; private set; }

    /// <summary>Loads the library if it is installed.</summary>
    /// <exception cref="NotSupportedException">The version is not supported.</exception>
    public static void Load()
    {
        Library = SystemLibrary.Load("libdav1d.so.7");
        if (Library == 0) return;
        var text = Marshal.PtrToStringUTF8(((delegate* unmanaged<nint>)Find("dav1d_version"))())!;
        var version = Version.Parse(text.Split('-')[0]);
        if (version < StrictSince) return;
        SystemLibrary.CheckVersion(version, StrictSince, new(2, 0));
        Version = version;
    }

    /// <inheritdoc cref="Av1Decoder.Decode"/>
    public static bool Decode(IEnumerable<ReadOnlyMemory<byte>> frames, long pixelsMax, TileConsumer consumer)
    {
        var memory = stackalloc long[3 * StructureWords];
        var settings = (Settings*)memory;
        var picture = (Picture*)(memory + StructureWords);
        var data = memory + (2 * StructureWords);
        ((delegate* unmanaged<Settings*, void>)Find("dav1d_default_settings"))(settings);
        (settings->Threads, settings->FrameDelayMax, settings->AllLayers, settings->Logger) = (1, 1, 0, 0);
        settings->PixelsMax = (uint)Math.Min(pixelsMax, uint.MaxValue);
        settings->IsStrict = 1;
        nint context = 0;
        if (((delegate* unmanaged<nint*, Settings*, int>)Find("dav1d_open"))(&context, settings) != 0) return false;
        try
        {
            foreach (var frame in frames)
            {
                if (!Send(context, data, frame.Span) || !Receive(context, picture) || !consumer(Describe(picture)))
                    return false;
                ((delegate* unmanaged<Picture*, void>)Find("dav1d_picture_unref"))(picture);
                ((delegate* unmanaged<long*, void>)Find("dav1d_data_unref"))(data);
            }

            return true;
        }
        finally
        {
            ((delegate* unmanaged<Picture*, void>)Find("dav1d_picture_unref"))(picture);
            ((delegate* unmanaged<long*, void>)Find("dav1d_data_unref"))(data);
            ((delegate* unmanaged<nint*, void>)Find("dav1d_close"))(&context);
        }
    }

    private static bool Receive(nint context, Picture* picture) =>
        ((delegate* unmanaged<nint, Picture*, int>)Find("dav1d_get_picture"))(context, picture) == 0;

    private static bool Send(nint context, long* data, ReadOnlySpan<byte> bytes)
    {
        var copy = ((delegate* unmanaged<long*, nuint, byte*>)Find("dav1d_data_create"))(data, (nuint)bytes.Length);
        if (copy is null) return false;
        bytes.CopyTo(new(copy, bytes.Length));
        return ((delegate* unmanaged<nint, long*, int>)Find("dav1d_send_data"))(context, data) is 0 or TryAgain;
    }

    private static DecodedTile Describe(Picture* picture) => new(
        picture->Width, picture->Height, picture->Layout,
        [(picture->Y, picture->LumaStride), (picture->Cb, picture->ChromaStride), (picture->Cr, picture->ChromaStride)],
        new CodePoints(
            picture->Sequence->Primaries, picture->Sequence->Transfer, picture->Sequence->Matrix,
            picture->Sequence->Range != 0),
        picture->Bits);

    private static nint Find(string name) => NativeLibrary.GetExport(Library, name);

    [StructLayout(LayoutKind.Explicit)]
    private struct Settings
    {
        [FieldOffset(0)] public int Threads;
        [FieldOffset(4)] public int FrameDelayMax;
        [FieldOffset(16)] public int AllLayers;
        [FieldOffset(20)] public uint PixelsMax;
        [FieldOffset(56)] public nint Logger;
        [FieldOffset(64)] public int IsStrict;
    }

    [StructLayout(LayoutKind.Explicit)]
    private struct Sequence
    {
        [FieldOffset(16)] public int Primaries;
        [FieldOffset(20)] public int Transfer;
        [FieldOffset(24)] public int Matrix;
        [FieldOffset(33)] public byte Range;
    }

    [StructLayout(LayoutKind.Explicit)]
    private struct Picture
    {
        [FieldOffset(0)] public Sequence* Sequence;
        [FieldOffset(16)] public nint Y;
        [FieldOffset(24)] public nint Cb;
        [FieldOffset(32)] public nint Cr;
        [FieldOffset(40)] public nint LumaStride;
        [FieldOffset(48)] public nint ChromaStride;
        [FieldOffset(56)] public int Width;
        [FieldOffset(60)] public int Height;
        [FieldOffset(64)] public int Layout;
        [FieldOffset(68)] public int Bits;
    }
}
