using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Jpeg;
using Millrace.Jpeg.Codec;
using Millrace.Jpeg.Planes;
using Millrace.Kernel.Pixels;

namespace Millrace.Kernel.FastPath;

/// <summary>A YCbCr or grayscale JPEG, which is scaled directly from its coefficients.</summary>
internal sealed class JpegSource(JpegResizer jpeg) : IPlanarSource
{
    public (int Width, int Height) Size => (jpeg.Width, jpeg.Height);

    public ReadOnlyMemory<byte> Profile => jpeg.Profile;

    public int PixelBytes => 1;

    public static JpegSource? Open(byte[] bytes, ImageHeader header, DecodeCache? shared)
    {
        bytes = JpegRepair.Apply(bytes);
        if (header.Progressive && shared is not null) bytes = shared.GetSequentialJpeg(bytes) ?? [];
        return JpegResizer.Open(bytes) is { } jpeg ? new(jpeg) : null;
    }

    public CopyrightNotices ReadNotices()
    {
        var xmp = Find("http://ns.adobe.com/xap/"u8);
        return CopyrightNotices.Read(Find("Exif\0"u8), xmp[(xmp.IndexOf((byte)0) + 1)..], Find("Photo"u8));
    }

    public PlanarImage? Resize(Framing framing) => jpeg.Resize(framing);

    // Each segment starts with an identifier and a null byte.
    private ReadOnlySpan<byte> Find(ReadOnlySpan<byte> identifier)
    {
        foreach (var segment in jpeg.Metadata)
        {
            if (segment.Span.StartsWith(identifier)) return segment.Span;
        }
        return [];
    }
}
