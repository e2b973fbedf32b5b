using System.Buffers.Binary;
using Millrace.Jpeg.Buffers;
using Millrace.Jpeg.Planes;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Pixels;
using Millrace.Webp;

namespace Millrace.Kernel.Encode;

/// <summary>
/// Writes lossy WebP files with Millrace's encoder, and adds alpha, animation and metadata (RFC 9649). The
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
        Profile = 0x20,
    }

    /// <summary>Writes an opaque still image with subsampled chroma.</summary>
    public static byte[]? Write(PlanarImage image, int quality, EmbeddedMetadata notes) =>
        EncodeFrame(image, quality) is { } frame
            ? Wrap(frame, image.Width, image.Height, Features.None, notes)
            : null;

    /// <summary>Writes a still image with an alpha channel.</summary>
    public static byte[]? WriteTransparent(WorkingImage picture, int quality, EmbeddedMetadata notes)
    {
        picture.Apply(Colors.ToRgb);
        var (pixels, width, height) = (picture.ReadFrame(0), picture.Width, picture.Height);
        var alpha = Transparency.IsOpaque(pixels) ? null : AlphaEncoder.Encode(Transparency.GetAlpha(pixels), width);
        Transparency.FillInvisible(pixels, width);
        using var planes = PlaneBuilder.FromPixels(pixels, width, height, sampling: 2);
        if (EncodeFrame(planes, quality) is not { } frame) return null;
        return Wrap([.. Chunk("ALPH"u8, alpha), .. frame], width, height, alpha is null ? 0 : Features.Alpha, notes);
    }

    /// <summary>Writes an opaque animation, each of whose frames replaces the whole canvas.</summary>
    public static byte[]? WriteAnimation(WorkingImage picture, int quality, EmbeddedMetadata notes)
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
        return Wrap([.. chunks], width, height, Features.Animation, notes);
    }

    /// <summary>
    /// Sets the alpha flag of an animation whose first frame does not cover the canvas. libwebp crops a transparent
    /// border without setting the flag, and some decoders then show the border in black.
    /// </summary>
    public static void DeclareTransparentBorder(Span<byte> webp)
    {
        const int FeaturesAt = 20, CanvasSizeAt = 24, FrameSizeAt = 6, SizeBytes = 6;
        var frame = FindChunk(webp, "ANMF"u8);
        if (!frame.IsEmpty && !frame[FrameSizeAt..].StartsWith(webp.Slice(CanvasSizeAt, SizeBytes)))
            webp[FeaturesAt] |= (byte)Features.Alpha;
    }

    /// <summary>Removes the name of JPEG's Exif segment, which libvips also writes into the EXIF chunk.</summary>
    public static byte[] RemoveExifPrefix(byte[] webp)
    {
        var prefix = "Exif\0\0"u8;
        var exif = FindChunk(webp, "EXIF"u8);
        if (!exif.StartsWith(prefix)) return webp;
        webp.AsSpan().Overlaps(exif, out var at);
        byte[] shorter = [.. webp.AsSpan(0, at), .. webp.AsSpan(at + prefix.Length)];
        BinaryPrimitives.WriteInt32LittleEndian(shorter.AsSpan(at - 4), exif.Length - prefix.Length);
        BinaryPrimitives.WriteInt32LittleEndian(shorter.AsSpan(4), shorter.Length - 8);
        return shorter;
    }

    /// <summary>Returns the body of the first chunk with a name in a valid file, or an empty span.</summary>
    public static Span<byte> FindChunk(Span<byte> webp, scoped ReadOnlySpan<byte> name)
    {
        for (var rest = webp[RiffHeader..]; !rest.IsEmpty;)
        {
            var length = BinaryPrimitives.ReadInt32LittleEndian(rest[4..]);
            if (rest.StartsWith(name)) return rest.Slice(8, length);
            rest = rest[(8 + length + (length & 1))..];
        }
        return [];
    }

    // Returns the VP8 chunk.
    private static byte[]? EncodeFrame(PlanarImage image, int quality)
    {
        foreach (var plane in image.Planes) plane.RepeatEdges();
        SamplePlane[] planes = [.. image.Planes.Select(plane => new SamplePlane(plane.Samples, plane.Stride))];
        // WebP has no grayscale mode. With a stride of 0, one neutral row serves as a whole chroma plane.
        var neutral = new SamplePlane(Enumerable.Repeat((byte)128, planes[0].Stride).ToArray(), 0);
        var (cb, cr) = image.IsGray ? (neutral, neutral) : (planes[1], planes[2]);
        var file = WebpEncoder.Encode(
            planes[0], cb, cr, image.Width, image.Height, quality, length => new PooledBuffer<ushort>(length));
        return file?[RiffHeader..];
    }

    private static byte[] Wrap(byte[] chunks, int width, int height, Features features, EmbeddedMetadata notes)
    {
        var (profile, exif, xmp) = (notes.Profile, notes.Exif, notes.Xmp);
        features |= profile is null ? 0 : Features.Profile;
        features |= (exif is null ? 0 : Features.Exif) | (xmp is null ? 0 : Features.Xmp);
        byte[]? header = features == 0 ? null : [(byte)features, .. ToFields(0, width - 1, height - 1)];
        return Chunk("RIFF"u8,
        [
            .. "WEBP"u8, .. Chunk("VP8X"u8, header), .. Chunk("ICCP"u8, profile), .. chunks, .. Chunk("EXIF"u8, exif),
            .. Chunk("XMP "u8, xmp),
        ]);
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
