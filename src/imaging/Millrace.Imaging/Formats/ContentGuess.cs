namespace Millrace.Imaging.Formats;

/// <summary>What an encoded image probably shows, from its header and its size alone.</summary>
public static class ContentGuess
{
    /// <summary>Bits a pixel that a lossless file of a photograph has at least; of drawings few have one.</summary>
    private const int BitsMin = 5;

    /// <summary>Smaller images are icons, and mostly header.</summary>
    private const int PixelsMin = 10_000;

    private const byte WebpAlpha = 0x10;

    // What is said before the pixels, with a profile.
    private const int HeadBytes = 64 * 1024;

    /// <summary>Whether it is a photograph without transparency, of which a JPEG is a tenth of a PNG.</summary>
    /// <param name="bytes">The whole encoded image.</param>
    /// <param name="header">What the probe found in it.</param>
    public static bool IsOpaquePhotograph(ReadOnlySpan<byte> bytes, ImageHeader header)
    {
        if (header.Frames > 1 && header.Format != ImageFormat.Tiff) return false;
        if (header.Format == ImageFormat.Jpeg) return true;
        if (header.PixelsPerFrame < PixelsMin || MayBeTransparent(bytes, header.Format)) return false;
        var isLossy = header.Format is ImageFormat.Avif or ImageFormat.Heic or ImageFormat.Jxl
            || (header.Format == ImageFormat.Webp && Head(bytes).IndexOf("VP8 "u8) >= 0);
        return isLossy || bytes.Length * 8L / header.PixelsPerFrame >= BitsMin;
    }

    private static ReadOnlySpan<byte> Head(ReadOnlySpan<byte> bytes) => bytes[..Math.Min(bytes.Length, HeadBytes)];

    private static bool MayBeTransparent(ReadOnlySpan<byte> bytes, ImageFormat format)
    {
        var reader = new ByteReader(bytes);
        return format switch
        {
            ImageFormat.Png => !reader.TryByte(25, out var kind) || kind is 3 or 4 or 6 || bytes.IndexOf("tRNS"u8) >= 0,
            ImageFormat.Webp when reader.Holds(12, "VP8X"u8) =>
                !reader.TryByte(20, out var flags) || (flags & WebpAlpha) != 0,
            // The bit after both sides of 14 bits each.
            ImageFormat.Webp when reader.Holds(12, "VP8L"u8) =>
                !reader.TryByte(24, out var last) || (last & 0x10) != 0,
            ImageFormat.Webp => false,
            // Phones have further pictures beside, of depth and light: only their names tell them apart.
            ImageFormat.Avif or ImageFormat.Heic =>
                Head(bytes).IndexOf("auxiliary:alpha"u8) >= 0 || Head(bytes).IndexOf("auxid:1\0"u8) >= 0,
            ImageFormat.Jxl => JxlHeader.HasMoreChannels(bytes),
            ImageFormat.Tiff => TiffLayout.Read(bytes) is not { HasMoreChannels: false },
            _ => true,
        };
    }
}
