using System.Runtime.InteropServices;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Allocates the pictures of libde265, and counts those that it does not complete. If a slice ends early, the library
/// reports nothing and leaves the remaining blocks as they were allocated. Each block therefore starts with a mark that
/// decoding overwrites, and is otherwise cleared so that it cannot show another tenant's image.
/// </summary>
internal static unsafe partial class De265Memory
{
    private const string Library = "libde265.so.0";

    // The smallest coding tree block. The mark avoids its last rows and columns, which a neighbor's filter changes.
    private const int BlockSide = 16;
    private const int MarkWidth = 8;
    private const int MarkHeight = 4;

    // The library's vector code reads beyond the last sample.
    private const int PaddingBytes = 64;

    // The warnings for a slice and a row that lack their end code, which means that their last blocks are noise.
    private const int BlockOutsideImage = 1004;
    private const int EndOfRowMissing = 1017;

    // Too irregular to occur in an image, and too dark to be visible in a damaged image that is kept.
    private static readonly byte[] Mark =
        [5, 0, 7, 2, 1, 6, 0, 4, 3, 7, 0, 6, 5, 1, 7, 0, 6, 1, 4, 0, 7, 2, 3, 6, 0, 5, 2, 7, 0, 4, 6, 1];

    private static readonly byte[] DeepMark = [.. Mark.SelectMany(sample => BitConverter.GetBytes((ushort)sample))];

    private static int Count;

    /// <summary>Increases when an incomplete picture is released, at the latest when its decoder is freed.</summary>
    public static int IncompletePictures => Volatile.Read(ref Count);

    /// <summary>Replaces the library's default allocator, which also affects the decoders of libheif.</summary>
    public static void Install()
    {
        if (SystemLibrary.Load(Library) == 0) return;
        var functions = de265_get_default_image_allocation_functions();
        functions[0] = (nint)(delegate* unmanaged<nint, Specification*, nint, nint, int>)&Allocate;
        functions[1] = (nint)(delegate* unmanaged<nint, nint, nint, void>)&Release;
    }

    // One allocation holds the description of the luma plane, and then all planes.
    [UnmanagedCallersOnly]
    private static int Allocate(nint decoder, Specification* size, nint image, nint state)
    {
        var format = de265_get_chroma_format(image);
        var luma = Describe(image, 0, size->Width, size->Height, size->Alignment);
        var chroma = Describe(
            image, 1, Divide(size->Width, format < 3 ? 2 : 1), Divide(size->Height, format < 2 ? 2 : 1),
            size->Alignment);
        var chromaPlanes = format == 0 ? 0 : 2;
        var block = (Plane*)calloc(1, (nuint)(sizeof(Plane) + luma.Bytes + (chromaPlanes * chroma.Bytes)));
        if (block is null) return 0;
        *block = luma;
        var samples = (byte*)(block + 1);
        de265_set_image_plane(image, 0, samples, luma.Stride, block);
        for (var i = 0; i < chromaPlanes; i++)
            de265_set_image_plane(image, i + 1, samples + luma.Bytes + (i * chroma.Bytes), chroma.Stride, null);
        WriteMarks(luma, samples);
        return 1;
    }

    [UnmanagedCallersOnly]
    private static void Release(nint decoder, nint image, nint state)
    {
        var block = de265_get_image_plane_user_data(image, 0);
        if (HasMark(*block, (byte*)(block + 1)) || LacksEndCode(decoder)) Interlocked.Increment(ref Count);
        NativeMemory.Free(block);
    }

    private static Plane Describe(nint image, int component, int width, int height, int alignment)
    {
        var sampleBytes = Divide(de265_get_bits_per_pixel(image, component), 8);
        return new(width, height, sampleBytes, Divide(width, alignment) * alignment * sampleBytes);
    }

    private static int Divide(int length, int part) => (length + part - 1) / part;

    private static void WriteMarks(Plane luma, byte* samples)
    {
        for (var y = 0; y + MarkHeight <= luma.Height; y += BlockSide)
        {
            for (var row = 0; row < MarkHeight; row++)
            {
                var mark = luma.GetMarkRow(row);
                for (var x = 0; x + MarkWidth <= luma.Width; x += BlockSide)
                    mark.CopyTo(luma.GetSamples(samples, x, y + row));
            }
        }
    }

    private static bool HasMark(Plane luma, byte* samples)
    {
        for (var y = 0; y + MarkHeight <= luma.Height; y += BlockSide)
        {
            for (var x = 0; x + MarkWidth <= luma.Width; x += BlockSide)
            {
                var row = 0;
                while (row < MarkHeight && luma.GetSamples(samples, x, y + row).SequenceEqual(luma.GetMarkRow(row)))
                    row++;
                if (row == MarkHeight) return true;
            }
        }
        return false;
    }

    // libheif does not read the decoder's queue of warnings.
    private static bool LacksEndCode(nint decoder)
    {
        while (decoder != 0 && de265_get_warning(decoder) is not 0 and var warning)
        {
            if (warning is BlockOutsideImage or EndOfRowMissing) return true;
        }
        return false;
    }

    [LibraryImport(Library)]
    private static partial nint* de265_get_default_image_allocation_functions();

    [LibraryImport(Library)]
    private static partial int de265_get_chroma_format(nint image);

    [LibraryImport(Library)]
    private static partial int de265_get_bits_per_pixel(nint image, int component);

    [LibraryImport(Library)]
    private static partial void de265_set_image_plane(nint image, int component, byte* start, int stride, Plane* state);

    [LibraryImport(Library)]
    private static partial Plane* de265_get_image_plane_user_data(nint image, int component);

    [LibraryImport(Library)]
    private static partial int de265_get_warning(nint decoder);

    [LibraryImport("libc")]
    private static partial void* calloc(nuint count, nuint size);

    /// <summary>The leading fields of de265_image_spec.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Specification(int Format, int Width, int Height, int Alignment);

    /// <summary>Has 16 bytes, so that the samples after it keep the alignment that the library needs.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Plane(int Width, int Height, int SampleBytes, int Stride)
    {
        public long Bytes => ((long)Stride * Height) + PaddingBytes;

        public ReadOnlySpan<byte> GetMarkRow(int row) =>
            (SampleBytes == 1 ? Mark : DeepMark).AsSpan(row * MarkWidth * SampleBytes, MarkWidth * SampleBytes);

        public Span<byte> GetSamples(byte* start, int x, int y) =>
            new(start + ((long)y * Stride) + (x * SampleBytes), MarkWidth * SampleBytes);
    }
}
