using System.Runtime.InteropServices;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Heif;
using Millrace.Imaging.Formats.Probing;

namespace Millrace.Kernel.Decode;

/// <summary>Decodes animated AVIF. libvips reads only the still image.</summary>
internal static class AnimatedAvif
{
    /// <summary>Decodes frames to an <see cref="AnimationFile"/>.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static SourceFile Decode(byte[] bytes, ImageHeader header, FrameRange frames)
    {
        if (!Av1Decoder.IsAvailable)
        {
            throw ImageDecodeException.Unsupported(
                "Animated AVIF needs libaom, which the operator must install. Without it, request only the first "
                + "frame.");
        }
        var (color, alpha) = (AvifTrack.Read(bytes, false, frames.End)!, AvifTrack.Read(bytes, true, frames.End));
        var (declared, isPremultiplied) = (HeaderProbe.ReadAvifCodePoints(bytes), HeifItems.IsPremultiplied(bytes));
        var file = new AnimationFile(header.Width, header.Height, frames);
        Decode(color, (picture, frame) => WriteColors(picture, declared ?? picture.Color, file.GetFrame(frame)));
        if (alpha is not null)
            Decode(alpha, (picture, frame) => WriteAlpha(picture, isPremultiplied, file.GetFrame(frame)));
        if (HeifGeometry.Extract(bytes) is var (geometry, _)) file = file.Apply(geometry);
        return file.Write(color.Durations, color.Plays, AnimationFile.ReadProfile(bytes, ImageFormat.Avif));

        void Decode(AvifTrack track, Action<DecodedTile, int> write)
        {
            var frame = 0;
            var isDecoded = Av1Decoder.Decode(track.Samples, header.PixelsPerFrame, picture =>
            {
                if ((picture.Width, picture.Height) != (header.Width, header.Height)) return false;
                if (frame >= frames.First) write(picture, frame);
                frame++;
                return true;
            });
            if (!isDecoded) throw ImageDecodeException.Damaged("AVIF");
        }
    }

    private static void WriteColors(DecodedTile picture, CodePoints color, Span<byte> pixels)
    {
        // The luma weights of red and blue (ITU-T H.273, table 4). With the identity matrix, the planes are GBR.
        var (kr, kb) = color.Matrix switch { 1 => (0.2126f, 0.0722f), 9 => (0.2627f, 0.0593f), _ => (0.299f, 0.114f) };
        var isRgb = color.Matrix == 0 && picture.ChromaFormat == 3;
        var rows = new[] { new float[picture.Width], new float[picture.Width], new float[picture.Width] };
        for (var y = 0; y < picture.Height; y++)
        {
            for (var plane = 0; plane < (picture.ChromaFormat == 0 ? 1 : 3); plane++)
                ReadRow(picture, plane, y, GetRange(picture.Bits, color.IsFullRange, plane > 0 && !isRgb), rows[plane]);
            for (var x = 0; x < picture.Width; x++, pixels = pixels[AnimationFile.Rgba..])
            {
                var (luma, cb, cr) = (rows[0][x], rows[1][x], rows[2][x]);
                var (red, blue) = isRgb ? (cr, cb) : (luma + (2 * (1 - kr) * cr), luma + (2 * (1 - kb) * cb));
                var green = isRgb ? luma : (luma - (kr * red) - (kb * blue)) / (1 - kr - kb);
                (pixels[0], pixels[1], pixels[2], pixels[3]) =
                    (ToByte(red), ToByte(green), ToByte(blue), byte.MaxValue);
            }
        }
    }

    private static void WriteAlpha(DecodedTile picture, bool isPremultiplied, Span<byte> pixels)
    {
        var row = new float[picture.Width];
        for (var y = 0; y < picture.Height; y++)
        {
            ReadRow(picture, 0, y, GetRange(picture.Bits, picture.Color.IsFullRange, isChroma: false), row);
            foreach (var alpha in row)
            {
                pixels[3] = ToByte(alpha);
                for (var i = 0; isPremultiplied && alpha > 0 && i < 3; i++) pixels[i] = ToByte(pixels[i] / alpha / 255);
                pixels = pixels[AnimationFile.Rgba..];
            }
        }
    }

    private static (int Zero, float Length) GetRange(int bits, bool isFull, bool isChroma)
    {
        var shift = bits - 8;
        if (isFull) return (isChroma ? 128 << shift : 0, (1 << bits) - 1);
        return isChroma ? (128 << shift, 224 << shift) : (16 << shift, 219 << shift);
    }

    // Subsampled chroma is interpolated bilinearly.
    private static void ReadRow(DecodedTile picture, int plane, int y, (int Zero, float Length) range, float[] row)
    {
        var (across, down) = picture.GetSampling(plane);
        var near = picture.GetRow(plane, y / down);
        var far = picture.GetRow(plane, GetNeighbor(y, down, picture.Height));
        for (var x = 0; x < row.Length; x++)
        {
            var (own, other) = (x / across, GetNeighbor(x, across, row.Length));
            var sum = (9 * Read(near, own)) + (3 * (Read(near, other) + Read(far, own))) + Read(far, other);
            row[x] = ((sum / 16f) - range.Zero) / range.Length;
        }

        int Read(ReadOnlySpan<byte> samples, int x) =>
            picture.Bits > 8 ? MemoryMarshal.Cast<byte, ushort>(samples)[x] : samples[x];
    }

    // Returns the index of the second nearest sample, which is the nearest one at an edge or without subsampling.
    private static int GetNeighbor(int pixel, int sampling, int side) =>
        sampling == 1 ? pixel : Math.Clamp(pixel % 2 == 0 ? pixel - 1 : pixel + 1, 0, side - 1) / 2;

    private static byte ToByte(float value) => (byte)Math.Clamp((value * byte.MaxValue) + 0.5f, 0, byte.MaxValue);
}
