using Millrace.Imaging.Formats;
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
    private const int Rgba = 4;
    private const string Delays = "delay";
    private const string Profile = "icc-profile-data";
    private const string Loops = "loop";
    private const string PageHeight = "page-height";

    /// <summary>Returns whether the frames that a transform uses differ from the image that libvips reads.</summary>
    public static bool IsNeeded(byte[] bytes, ImageHeader header, int framesUsed) =>
        header.Format == ImageFormat.Png
        && (Math.Min(header.Frames, framesUsed) > 1 || HeaderProbe.HasPngPoster(bytes));

    /// <summary>
    /// Decodes the first frames. Returns one frame as an uncompressed PNG, and several as a lossless WebP, in which
    /// identical consecutive frames are merged and their delays are added.
    /// </summary>
    /// <param name="framesMax">The maximum number of frames to decode.</param>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static byte[] Decode(byte[] bytes, int framesMax)
    {
        var animation = new PngAnimationDecoder(bytes);
        var (width, height) = (animation.CanvasWidth, animation.CanvasHeight);
        var frames = Math.Min(animation.FrameCount, framesMax);
        var canvas = (long)width * height * Rgba;
        if (canvas * frames > Array.MaxLength || (frames > 1 && Math.Max(width, height) > ImageFormat.Webp.SideMax()))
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
        var profile = ReadProfile(bytes);
        if (frames == 1) return UncompressedPngWriter.Write(pixels, width, height, Rgba, profile);
        using var image = Image.NewFromMemory(pixels, width, height * frames, Rgba, Enums.BandFormat.Uchar);
        using var animated = image.Mutate(mutable =>
        {
            mutable.Set(GValue.GIntType, PageHeight, height);
            mutable.Set(GValue.ArrayIntType, Delays, delays);
            mutable.Set(GValue.GIntType, Loops, animation.LoopCount);
            if (profile is not null) mutable.Set(GValue.BlobType, Profile, profile);
        });
        return animated.WebpsaveBuffer(lossless: true, effort: 0);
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
        var delays = image.Contains(Delays) ? (int[])image.Get(Delays) : [];
        for (var i = 0; i < frames; i++)
        {
            var delay = TimeSpan.FromMilliseconds(i < delays.Length ? delays[i] : 0);
            encoder.AddFrame(pixels.AsSpan(i * canvas, canvas), PixelFormat.Rgba32, delay);
        }
        return encoder.Encode();
    }

    // The frames are decoded to RGBA, so a grayscale profile does not apply to them.
    private static byte[]? ReadProfile(byte[] bytes)
    {
        if (HeaderProbe.ReadColor(bytes, ImageFormat.Png) is { } coding) return IccProfileBuilder.Build(coding);
        using var still = Image.NewFromBuffer(bytes, access: Enums.Access.Sequential);
        return still.Bands >= 3 && still.Contains(Profile) ? still.Get(Profile) as byte[] : null;
    }
}
