using NetVips;
using Sdcb.SimdCodecs.Abstractions;
using Sdcb.SimdCodecs.Png;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Decodes and encodes animated PNG, of which libvips reads only the first frame. Frames are fully composited onto the
/// canvas.
/// </summary>
internal static class AnimatedPng
{
    private const int Rgba = 4;
    private const string Delays = "delay";
    private const string Loops = "loop";
    private const string PageHeight = "page-height";

    /// <summary>Decodes the first frames and returns them as a lossless animated WebP.</summary>
    /// <param name="framesMax">The maximum number of frames to decode, at least 2.</param>
    public static byte[] Decode(byte[] bytes, int framesMax)
    {
        try
        {
            var animation = new PngAnimationDecoder(bytes);
            var frames = Math.Min(animation.FrameCount, framesMax);
            var canvas = (long)animation.CanvasWidth * animation.CanvasHeight * Rgba;
            if (canvas * frames > Array.MaxLength)
            {
                throw ImageDecodeException.Unsupported(
                    "The animated PNG is too large to decode. Request only its first frame.");
            }
            var (pixels, delays) = (new byte[canvas * frames], new int[frames]);
            for (var i = 0; i < frames; i++)
            {
                if (!animation.TryDecodeNextFrame(pixels.AsSpan((int)(canvas * i), (int)canvas), out var frame))
                    throw ImageDecodeException.Damaged("PNG");
                delays[i] = (int)frame.Delay.TotalMilliseconds;
            }
            using var image = Image.NewFromMemory(
                pixels, animation.CanvasWidth, animation.CanvasHeight * frames, Rgba, Enums.BandFormat.Uchar);
            using var animated = image.Mutate(mutable =>
            {
                mutable.Set(GValue.GIntType, PageHeight, animation.CanvasHeight);
                mutable.Set(GValue.ArrayIntType, Delays, delays);
                mutable.Set(GValue.GIntType, Loops, animation.LoopCount);
            });
            return animated.WebpsaveBuffer(lossless: true, effort: 0);
        }
        catch (InvalidDataException)
        {
            throw ImageDecodeException.Damaged("PNG");
        }
    }

    /// <summary>Encodes an animation as APNG.</summary>
    /// <param name="image">The vertically stacked frames, in 8-bit sRGB or grayscale.</param>
    /// <param name="effort">The compression effort, from 0 (fastest) to 9 (smallest).</param>
    public static byte[] Encode(Image image, int frames, int effort)
    {
        using var colors = image.Bands < 3 ? image.Colourspace(Enums.Interpretation.Srgb) : image.Copy();
        using var clear = colors.HasAlpha() ? colors.Copy() : colors.AddAlpha();
        using var bytes = clear.Cast(Enums.BandFormat.Uchar);
        var pixels = bytes.WriteToMemory<byte>();
        var (height, canvas) = (image.Height / frames, pixels.Length / frames);
        var encoder = new PngAnimationEncoder(image.Width, height, new PngWriteOptions
        {
            LoopCount = image.Contains(Loops) ? (int)image.Get(Loops) : 0,
            CompressionLevel = effort switch
            {
                <= 3 => System.IO.Compression.CompressionLevel.Fastest,
                >= 9 => System.IO.Compression.CompressionLevel.SmallestSize,
                _ => System.IO.Compression.CompressionLevel.Optimal,
            },
        });
        var delays = image.Contains(Delays) ? (int[])image.Get(Delays) : [];
        for (var i = 0; i < frames; i++)
        {
            var delay = TimeSpan.FromMilliseconds(i < delays.Length ? delays[i] : 0);
            encoder.AddFrame(pixels.AsSpan(i * canvas, canvas), PixelFormat.Rgba32, delay);
        }
        return encoder.Encode();
    }
}
