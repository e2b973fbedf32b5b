using System.Runtime.InteropServices;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Webp;
using Millrace.Jpeg.Planes;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Pixels;

namespace Millrace.Kernel.FastPath;

/// <summary>
/// An opaque lossy WebP, which the system's libwebp decodes to planes (webp/decode.h). The library gets only the VP8
/// frame, so its container parser and its lossless decoder never see a file.
/// </summary>
internal sealed unsafe class WebpSource(LossyWebp webp, ImageHeader header) : IPlanarSource
{
    // The structure has 240 bytes. The library checks only the major version of the interface.
    private const int ConfigurationWords = 64;
    private const int Abi = 0x0209;
    private const int PlanarMode = 11;

    // The loop filter takes a quarter of the decoding time. libwebp's own scaler skips it from a reduction of 4/3.
    private const int UnfilteredReductionMin = 2;

    private readonly SampleLayout _layout = new(header.Width, header.Height)
    {
        Sampling = (2, 2),
        IsLimitedRange = true,
        Orientation = header.Shape?.Orientation ?? ImageShape.Upright,
    };

    public (int Width, int Height) Size => _layout.OrientedSize;

    public ReadOnlyMemory<byte> Profile => webp.Profile;

    public int PixelBytes => 2;

    /// <param name="header">The header, with its <see cref="ImageHeader.Shape"/>.</param>
    public static WebpSource? Open(byte[] bytes, ImageHeader header) =>
        LossyWebp.Read(bytes) is { } webp && webp.HasFrameOf(header) && !ZeroedWebp.IsSuspect(webp.Frame)
            ? new(webp, header)
            : null;

    public CopyrightNotices ReadNotices() => CopyrightNotices.Read(webp.Exif.Span, webp.Xmp.Span, []);

    public PlanarImage? Resize(Framing framing)
    {
        using var resizer = SampleResizer.Create(_layout, framing);
        if (resizer is null) return null;
        var memory = stackalloc long[ConfigurationWords];
        var configuration = (Configuration*)memory;
        if (((delegate* unmanaged<long*, int, int>)Find("WebPInitDecoderConfigInternal"))(memory, Abi) == 0)
            return null;
        configuration->Mode = PlanarMode;
        configuration->SkipsFilter = framing.GetReduction(Size) >= UnfilteredReductionMin ? 1 : 0;
        var decode = (delegate* unmanaged<byte*, nint, long*, int>)Find("WebPDecode");
        try
        {
            fixed (byte* frame = webp.Frame.Span)
            {
                if (decode(frame, webp.Frame.Length, memory) != 0) return null;
            }
            AddRows(resizer, *configuration);
            return resizer.Finish();
        }
        finally
        {
            ((delegate* unmanaged<int*, void>)Find("WebPFreeDecBuffer"))(&configuration->Mode);
        }
    }

    private static void AddRows(SampleResizer resizer, in Configuration output)
    {
        var (width, height) = (output.Width, output.Height);
        for (var y = 0L; y < height; y++) resizer.AddSamples(0, new(output.Y + (y * output.YStride), width));
        for (var y = 0L; y < (height + 1) / 2; y++)
        {
            resizer.AddSamples(1, new(output.Cb + (y * output.CbStride), (width + 1) / 2));
            resizer.AddSamples(2, new(output.Cr + (y * output.CrStride), (width + 1) / 2));
        }
    }

    private static nint Find(string name) => WebpLibrary.Find(name);

    // WebPDecoderConfig. Its output buffer starts with the mode.
    [StructLayout(LayoutKind.Explicit)]
    private struct Configuration
    {
        [FieldOffset(40)] public int Mode;
        [FieldOffset(44)] public int Width;
        [FieldOffset(48)] public int Height;
        [FieldOffset(56)] public byte* Y;
        [FieldOffset(64)] public byte* Cb;
        [FieldOffset(72)] public byte* Cr;
        [FieldOffset(88)] public int YStride;
        [FieldOffset(92)] public int CbStride;
        [FieldOffset(96)] public int CrStride;
        [FieldOffset(160)] public int SkipsFilter;
    }
}
