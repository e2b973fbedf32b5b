using Millrace.Imaging.Formats.Probing;
using Sdcb.SimdCodecs.Bmp;

namespace Millrace.Kernel.Decode;

/// <summary>Decodes BMP files.</summary>
internal static class BmpReader
{
    private const int Rgba = 4;

    /// <summary>Returns the JPEG or PNG file that the BMP contains, or its pixels.</summary>
    public static SourceFile Decode(byte[] bytes)
    {
        if (HeaderProbe.GetFileInBmp(bytes) is { IsEmpty: false } file) return SourceFile.Probe(file.ToArray());
        var image = BmpDecoder.Decode(bytes);
        var pixels = image.Pixels;
        // Some programs declare an alpha channel and leave it zero. Browsers show such an image as opaque.
        if (image.Channels == Rgba && IsAlphaUnused(pixels))
        {
            for (var at = Rgba - 1; at < pixels.Length; at += Rgba) pixels[at] = byte.MaxValue;
        }
        return SourceFile.FromPixels(
            pixels, image.Width, image.Height, image.Channels, bits: 8, new() { Profile = image.IccProfile });
    }

    /// <summary>Returns whether the alpha value of every RGBA pixel is zero.</summary>
    public static bool IsAlphaUnused(ReadOnlySpan<byte> pixels)
    {
        for (var at = Rgba - 1; at < pixels.Length; at += Rgba)
        {
            if (pixels[at] != 0) return false;
        }
        return true;
    }
}
