using System.Runtime.InteropServices;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Routes;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Encode;

/// <summary>
/// Encodes a lossy still WebP without metadata with the system's libwebp (webp/encode.h). The copy in libvips has the
/// same results, but is compiled for size.
/// </summary>
internal static unsafe class LibwebpEncoder
{
    // The structures have up to 256 bytes. The library checks only the major version of the interface.
    private const int StructureWords = 64;
    private const int Abi = 0x020F;
    private const int DefaultPreset = 0;

    /// <summary>Returns whether the library is installed and can encode the image.</summary>
    public static bool Accepts(Image image) => OptionalCodecs.IsWorking(OptionalCodec.FastWebp)
        && image is { Bands: 3 or 4, Format: Enums.BandFormat.Uchar, Interpretation: Enums.Interpretation.Srgb }
        && (long)image.Width * image.Height <= Route.PixelsMax;

    /// <summary>Returns the file, or null if the library fails.</summary>
    /// <param name="method">The library's effort, from 0 to 6.</param>
    public static byte[]? Encode(Image image, int quality, int method)
    {
        var memory = stackalloc long[2 * StructureWords];
        var settings = (Settings*)memory;
        var picture = (Picture*)(memory + StructureWords);
        var initialize = (delegate* unmanaged<Settings*, int, float, int, int>)Find("WebPConfigInitInternal");
        if (initialize(settings, DefaultPreset, quality, Abi) == 0) return null;
        if (((delegate* unmanaged<Picture*, int, int>)Find("WebPPictureInitInternal"))(picture, Abi) == 0) return null;
        Output output = default;
        (settings->Method, picture->Write, picture->Output) = (method, Find("WebPMemoryWrite"), (nint)(&output));
        try
        {
            var encode = (delegate* unmanaged<Settings*, Picture*, int>)Find("WebPEncode");
            if (!Import(image, picture) || encode(settings, picture) == 0) return null;
            return new ReadOnlySpan<byte>(output.Start, (int)output.Length).ToArray();
        }
        finally
        {
            ((delegate* unmanaged<Picture*, void>)Find("WebPPictureFree"))(picture);
            ((delegate* unmanaged<Output*, void>)Find("WebPMemoryWriterClear"))(&output);
        }
    }

    private static bool Import(Image image, Picture* picture)
    {
        var name = image.Bands == 4 ? "WebPPictureImportRGBA" : "WebPPictureImportRGB";
        var import = (delegate* unmanaged<Picture*, byte*, int, int>)Find(name);
        (picture->Width, picture->Height) = (image.Width, image.Height);
        using var pixels = ImageRows.ReadAll(image);
        fixed (byte* start = pixels.Span) return import(picture, start, image.Width * image.Bands) != 0;
    }

    private static nint Find(string name) => WebpLibrary.Find(name);

    [StructLayout(LayoutKind.Explicit)]
    private struct Settings
    {
        [FieldOffset(8)] public int Method;
    }

    [StructLayout(LayoutKind.Explicit)]
    private struct Picture
    {
        [FieldOffset(8)] public int Width;
        [FieldOffset(12)] public int Height;
        [FieldOffset(96)] public nint Write;
        [FieldOffset(104)] public nint Output;
    }

    // WebPMemoryWriter, which is empty if all fields are zero.
    [StructLayout(LayoutKind.Explicit, Size = 32)]
    private struct Output
    {
        [FieldOffset(0)] public byte* Start;
        [FieldOffset(8)] public nint Length;
    }
}
