using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Heif;
using Millrace.Imaging.Formats.Probing;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Decode;

/// <summary>Collects the RGBA frames of an animation that libvips cannot read, in a form that it can.</summary>
internal sealed class AnimationFile
{
    public const int Rgba = 4;

    private readonly int _width;
    private readonly int _height;
    private readonly FrameRange _frames;
    private readonly byte[] _pixels;

    public AnimationFile(int width, int height, FrameRange frames)
    {
        _frames = frames;
        var bytes = (long)width * height * Rgba * frames.Count;
        if (bytes > Array.MaxLength || (!IsStill && Math.Max(width, height) > ImageFormat.Webp.SideMax()))
        {
            throw ImageDecodeException.Unsupported(
                "The animation is too large to decode. Request only its first frame.");
        }

        (_width, _height, _pixels) = (width, height, new byte[bytes]);
    }

    private bool IsStill => _frames.IsStacked || _frames.Count == 1;

    private int FrameBytes => _width * _height * Rgba;

    /// <summary>Returns the profile of a source's still image. A grayscale profile does not apply to RGBA.</summary>
    public static byte[]? ReadProfile(byte[] bytes, ImageFormat format)
    {
        if (HeaderProbe.ReadColor(bytes, format) is { } coding) return IccProfileBuilder.Build(coding);
        using var still = Vips.Load(bytes, access: Enums.Access.Sequential);
        return still.Bands >= 3 ? Colors.GetProfile(still) : null;
    }

    /// <param name="index">The position of the frame in the source.</param>
    public Span<byte> GetFrame(int index) => _pixels.AsSpan((index - _frames.First) * FrameBytes, FrameBytes);

    /// <summary>Returns a copy whose frames are cropped, rotated and mirrored.</summary>
    public AnimationFile Apply(HeifGeometry geometry)
    {
        var grid = new PixelGrid(_width, _height, 0, Rgba, _width * Rgba).Apply(geometry);
        var (changed, rowBytes) = (new AnimationFile(grid.Width, grid.Height, _frames), grid.Width * Rgba);
        for (var index = _frames.First; index < _frames.End; index++)
        {
            for (var y = 0; y < grid.Height; y++)
                grid.CopyRow(GetFrame(index), y, changed.GetFrame(index).Slice(y * rowBytes, rowBytes));
        }
        return changed;
    }

    /// <summary>
    /// Returns a still image as pixels, and an animation as a lossless WebP, in which identical
    /// consecutive frames are merged and their delays are added.
    /// </summary>
    /// <param name="durations">The duration of each frame, in milliseconds.</param>
    /// <param name="plays">The number of times that the animation plays, or 0 for an endless loop.</param>
    public SourceFile Write(IReadOnlyList<double> durations, int plays, byte[]? profile)
    {
        var rows = _height * _frames.Count;
        if (IsStill) return SourceFile.FromPixels(_pixels, _width, rows, Rgba, bits: 8, new() { Profile = profile });
        using var image = Image.NewFromMemory(_pixels, _width, rows, Rgba, Enums.BandFormat.Uchar);
        using var animated = image.Mutate(mutable =>
        {
            mutable.Set(GValue.GIntType, "page-height", _height);
            mutable.Set(
                GValue.ArrayIntType, FrameTiming.DelayField,
                FrameTiming.ToDelays(durations.Select(FrameTiming.AsShown)));
            mutable.Set(GValue.GIntType, "loop", plays);
            if (profile is not null) mutable.Set(GValue.BlobType, "icc-profile-data", profile);
        });
        return SourceFile.Probe(animated.WebpsaveBuffer(lossless: true, effort: 0));
    }
}
