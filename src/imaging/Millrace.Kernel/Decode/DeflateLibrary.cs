using System.Runtime.InteropServices;
using Millrace.Imaging.KernelProtocol;
using Millrace.Jpeg.Buffers;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Reads and writes the zlib format with the system's libdeflate, version 1.x (libdeflate.h). It is about twice as fast
/// as zlib-ng, but needs the whole input and output in memory.
/// </summary>
internal static unsafe class DeflateLibrary
{
    // The most bytes of input and output together. Larger images are streamed through zlib-ng.
    private const int BytesMax = 32 << 20;

    private static nint Library;

    /// <summary>Whether the library is installed. Set by <see cref="Load"/>.</summary>
    public static bool IsInstalled => Library != 0;

    /// <summary>Loads the library if it is installed.</summary>
    public static void Load() => Library = SystemLibrary.Load("libdeflate.so.0");

    /// <summary>Returns whether the library should handle data whose two forms have this size in total.</summary>
    public static bool Accepts(long bytes) => bytes <= BytesMax && OptionalCodecs.IsWorking(OptionalCodec.FastPng);

    /// <summary>Returns false if the data is corrupt or does not fill the target exactly.</summary>
    public static bool TryDecompress(ReadOnlySpan<byte> data, Span<byte> target)
    {
        var run =
            (delegate* unmanaged<nint, byte*, nint, byte*, nint, nint*, int>)Find("libdeflate_zlib_decompress");
        var state = Check(((delegate* unmanaged<nint>)Find("libdeflate_alloc_decompressor"))());
        int result;
        fixed (byte* input = data, output = target)
            result = run(state, input, data.Length, output, target.Length, null);
        ((delegate* unmanaged<nint, void>)Find("libdeflate_free_decompressor"))(state);
        return result == 0;
    }

    /// <summary>Compresses data at a level from 1 to 9, and appends it to a stream.</summary>
    public static void Compress(ReadOnlySpan<byte> data, int level, Stream target)
    {
        var bound = (delegate* unmanaged<nint, nint, nint>)Find("libdeflate_zlib_compress_bound");
        var run = (delegate* unmanaged<nint, byte*, nint, byte*, nint, nint>)Find("libdeflate_zlib_compress");
        using var packed = new PooledBuffer<byte>((int)bound(0, data.Length));
        var state = Check(((delegate* unmanaged<int, nint>)Find("libdeflate_alloc_compressor"))(level));
        nint length;
        fixed (byte* input = data, output = packed.Span)
            length = run(state, input, data.Length, output, packed.Span.Length);
        ((delegate* unmanaged<nint, void>)Find("libdeflate_free_compressor"))(state);
        target.Write(packed.Span[..(int)length]);
    }

    private static nint Check(nint state) => state != 0 ? state : throw ImageDecodeException.OutOfMemory();

    private static nint Find(string name) => NativeLibrary.GetExport(Library, name);
}
