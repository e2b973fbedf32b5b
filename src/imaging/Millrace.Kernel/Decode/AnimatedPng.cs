using Millrace.Imaging.Formats;
using Millrace.Kernel.Pixels;
using NetVips;
using Sdcb.SimdCodecs.Png;
using PixelFormat = Sdcb.SimdCodecs.Abstractions.PixelFormat;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Decodes and encodes animated PNG, of which libvips reads only the first frame. Frames are fully composited onto the
/// canvas.
/// </summary>
internal static class AnimatedPng
{
    private const string Profile = "icc-profile-data";
    private const string Loops = "loop";

    /// <summary>Decodes frames to an <see cref="AnimationFile"/>.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static SourceFile Decode(byte[] bytes, FrameRange frames)
    {
        var animation = new PngAnimationDecoder(bytes);
        var durations = new double[frames.End];
        var file = new AnimationFile(animation.CanvasWidth, animation.CanvasHeight, frames);
        for (var i = 0; i < durations.Length; i++)
        {
            // Earlier frames are decoded too, and then overwritten.
            if (!animation.TryDecodeNextFrame(file.GetFrame(Math.Max(i, frames.First)), out var frame))
                throw ImageDecodeException.Damaged("PNG");
            durations[i] = frame.Delay.TotalMilliseconds;
        }

        return file.Write(durations, animation.LoopCount, AnimationFile.ReadProfile(bytes, ImageFormat.Png));
    }

    /// <summary>Encodes an animation as APNG.</summary>
    /// <param name="image">The vertically stacked frames, in 8-bit sRGB or grayscale.</param>
    /// <param name="effort">The compression effort, from 0 (fastest) to 9 (smallest).</param>
    /// <param name="keep">The categories of metadata to retain. Only the ICC profile is written.</param>
    public static byte[] Encode(Image image, int frames, int effort, Enums.ForeignKeep keep)
    {
        using var colors = image.Bands < 3 ? image.Colourspace(Enums.Interpretation.Srgb) : image.Copy();
        using var clear = colors.HasAlpha() ? colors.Copy() : colors.AddAlpha();
        using var bytes = clear.Cast(Enums.BandFormat.Uchar);
        var pixels = bytes.WriteToMemory<byte>();
        var (height, canvas) = (image.Height / frames, pixels.Length / frames);
        var encoder = new PngAnimationEncoder(image.Width, height, new PngWriteOptions
        {
            IccProfile = keep.HasFlag(Enums.ForeignKeep.Icc) && image.Bands >= 3 ? (byte[])image.Get(Profile) : null,
            LoopCount = image.Contains(Loops) ? (int)image.Get(Loops) : 0,
            CompressionLevel = effort switch
            {
                <= 3 => System.IO.Compression.CompressionLevel.Fastest,
                >= 9 => System.IO.Compression.CompressionLevel.SmallestSize,
                _ => System.IO.Compression.CompressionLevel.Optimal,
            },
        });
        var delays = (int[])image.Get(FrameTiming.DelayField);
        for (var i = 0; i < frames; i++)
        {
            var delay = TimeSpan.FromMilliseconds(delays[i]);
            encoder.AddFrame(pixels.AsSpan(i * canvas, canvas), PixelFormat.Rgba32, delay);
        }
        return encoder.Encode();
    }
}
