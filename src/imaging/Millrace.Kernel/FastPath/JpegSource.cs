using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Codec;
using Millrace.Jpeg.Planes;
using Millrace.Kernel.Encode;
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

    public bool MayHaveCopyright() => jpeg.Metadata.Count > IPlanarSource.MetadataBlocksMax
        || jpeg.Metadata.Any(segment => MayHaveCopyright(segment.Span));

    public PlanarImage? Resize(ScalePlan plan, (int X, int Y) place, int sampling) =>
        jpeg.Resize(plan, place, sampling);

    // Each segment starts with an identifier and a null byte. Exif has a second null byte.
    private static bool MayHaveCopyright(ReadOnlySpan<byte> segment)
    {
        if (segment.StartsWith("Exif\0\0"u8)) return ExifCopyright.MayBePresent(segment[6..]);
        return segment.StartsWith("http://ns.adobe.com/xap/"u8)
            ? CopyrightNotices.FilterXmp(segment[(segment.IndexOf((byte)0) + 1)..]) is not null
            : CopyrightNotices.FilterIptc(segment) is not null;
    }
}
