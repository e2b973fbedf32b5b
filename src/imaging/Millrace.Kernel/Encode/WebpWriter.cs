using System.Buffers.Binary;
using Millrace.Jpeg.Planes;
using Millrace.Kernel.Pixels;
using Millrace.Webp;

namespace Millrace.Kernel.Encode;

/// <summary>
/// Writes lossy WebP files with Millrace's encoder, and adds alpha, animation and copyright notices (RFC 9649). The
/// methods return null if a frame would exceed the encoder's limits.
/// </summary>
internal static class WebpWriter
{
    private const int RiffHeader = 12;
    private const int DurationMax = (1 << 24) - 1;
    private const byte NoBlending = 2;

    [Flags]
    private enum Features : byte
    {
        None = 0,
        Animation = 0x02,
        Xmp = 0x04,
        Exif = 0x08,
        Alpha = 0x10,
    }

    /// <summary>Writes an opaque still image with subsampled chroma.</summary>
    public static byte[]? Write(PlanarImage image, int quality, CopyrightNotices notices) =>
        EncodeFrame(image, quality) is { } frame
            ? Wrap(frame, image.Width, image.Height, Features.None, notices)
            : null;

    /// <summary>Writes a still image with an alpha channel.</summary>
    public static byte[]? WriteTransparent(WorkingImage picture, int quality, CopyrightNotices notices)
    {
        picture.Apply(Colors.ToRgb);
        var (pixels, width, height) = (picture.ReadFrame(0), picture.Width, picture.Height);
        var alpha = Transparency.IsOpaque(pixels) ? null : AlphaEncoder.Encode(Transparency.GetAlpha(pixels), width);
        Transparency.FillInvisible(pixels, width);
        using var planes = PlaneBuilder.FromPixels(pixels, width, height, sampling: 2);
        if (EncodeFrame(planes, quality) is not { } frame) return null;
        return Wrap([.. Chunk("ALPH"u8, alpha), .. frame], width, height, alpha is null ? 0 : Features.Alpha, notices);
    }

    /// <summary>Writes an opaque animation, each of whose frames replaces the whole canvas.</summary>
    public static byte[]? WriteAnimation(WorkingImage picture, int quality, CopyrightNotices notices)
    {
        var (image, width, height) = (picture.Image, picture.Width, picture.Height);
        var loops = Math.Min(image.Contains("loop") ? (int)image.Get("loop") : 0, ushort.MaxValue);
        List<byte> chunks = [.. Chunk("ANIM"u8, [0, 0, 0, 0, (byte)loops, (byte)(loops >> 8)])];
        foreach (var (index, delay) in ((int[])image.Get(FrameTiming.DelayField)).Index())
        {
            using var planes = PlaneBuilder.FromPixels(picture.ReadFrame(index), width, height, sampling: 2);
            if (EncodeFrame(planes, quality) is not { } frame) return null;
            var header = ToFields(0, 0, width - 1, height - 1, Math.Min(delay, DurationMax));
            chunks.AddRange(Chunk("ANMF"u8, [.. header, NoBlending, .. frame]));
        }
        return Wrap([.. chunks], width, height, Features.Animation, notices);
    }

    /// <summary>
    /// Sets the alpha flag of an animation whose first frame does not cover the canvas. libwebp crops a transparent
    /// border without setting the flag, and some decoders then show the border in black.
    /// </summary>
    public static void DeclareTransparentBorder(Span<byte> webp)
    {
        const int FeaturesAt = 20, CanvasSizeAt = 24, FrameSizeAt = 14, SizeBytes = 6;
        for (var at = RiffHeader; at < webp.Length;
            at += 8 + ((BinaryPrimitives.ReadInt32LittleEndian(webp[(at + 4)..]) + 1) & ~1))
        {
            if (!webp[at..].StartsWith("ANMF"u8)) continue;
            if (!webp[(at + FrameSizeAt)..].StartsWith(webp.Slice(CanvasSizeAt, SizeBytes)))
                webp[FeaturesAt] |= (byte)Features.Alpha;
            return;
        }
    }

    // Returns the VP8 chunk.
    private static byte[]? EncodeFrame(PlanarImage image, int quality)
    {
        foreach (var plane in image.Planes) plane.RepeatEdges();
        SamplePlane[] planes = [.. image.Planes.Select(plane => new SamplePlane(plane.Samples, plane.Stride))];
        // WebP has no grayscale mode. With a stride of 0, one neutral row serves as a whole chroma plane.
        var neutral = new SamplePlane(Enumerable.Repeat((byte)128, planes[0].Stride).ToArray(), 0);
        var (cb, cr) = image.IsGray ? (neutral, neutral) : (planes[1], planes[2]);
        return WebpEncoder.Encode(planes[0], cb, cr, image.Width, image.Height, quality)?[RiffHeader..];
    }

    // WebP cannot contain IPTC.
    private static byte[] Wrap(byte[] chunks, int width, int height, Features features, CopyrightNotices notices)
    {
        var (exif, xmp) = (notices.Exif.Write(), notices.Xmp);
        features |= (exif is null ? 0 : Features.Exif) | (xmp is null ? 0 : Features.Xmp);
        byte[]? header = features == 0 ? null : [(byte)features, .. ToFields(0, width - 1, height - 1)];
        return Chunk(
            "RIFF"u8,
            [.. "WEBP"u8, .. Chunk("VP8X"u8, header), .. chunks, .. Chunk("EXIF"u8, exif), .. Chunk("XMP "u8, xmp)]);
    }

    // Returns little-endian integers of 24 bits.
    private static byte[] ToFields(params int[] values) =>
        [.. values.SelectMany(value => new[] { (byte)value, (byte)(value >> 8), (byte)(value >> 16) })];

    private static byte[] Chunk(ReadOnlySpan<byte> name, byte[]? body)
    {
        if (body is null) return [];
        byte[] chunk = [.. name, 0, 0, 0, 0, .. body, .. new byte[body.Length & 1]];
        BinaryPrimitives.WriteInt32LittleEndian(chunk.AsSpan(name.Length), body.Length);
        return chunk;
    }
}
