using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Planes;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// Resizes a JPEG without converting it to RGB. Each component is decoded at the smallest sufficient scale, resampled
/// separately and encoded again.
/// </summary>
public sealed class JpegPicture
{
    /// <summary>The maximum width or height that libjpeg supports.</summary>
    private const int SideMax = 65_500;

    private const int FirstTurned = 5;

    /// <summary>Chroma is not subsampled at this quality or higher. libvips uses the same threshold.</summary>
    private const int FineColorQuality = 90;

    /// <summary>The minimum number of decoded samples per output sample in each direction.</summary>
    private const double ReserveMin = 1.75;

    /// <summary>
    /// The minimum when each block is decoded to a single sample. It is lower because the block average is already a
    /// good downsampling filter.
    /// </summary>
    private const double MeanReserveMin = 1.6;

    /// <summary>
    /// The maximum buffer size for scaling one plane. A large image scaled to a few long rows can exceed it.
    /// </summary>
    private const int BufferBytesMax = 16 << 20;

    private readonly IPlanarFrame _frame;

    private JpegPicture(IPlanarFrame frame) => _frame = frame;

    /// <summary>The ICC profile, or empty if there is none.</summary>
    public ReadOnlyMemory<byte> Profile => _frame.Applications.Profile;

    /// <summary>The width after orientation is applied.</summary>
    public int Width => IsTurned ? _frame.Height : _frame.Width;

    /// <summary>The height after orientation is applied.</summary>
    public int Height => IsTurned ? _frame.Width : _frame.Height;

    /// <summary>Whether the image is grayscale, with one byte per pixel instead of three.</summary>
    public bool IsGray => _frame.Sampling.Count == 1;

    private int Orientation => _frame.Applications.Orientation;

    private bool IsTurned => Orientation >= FirstTurned;

    /// <summary>Parses the headers of a JPEG file.</summary>
    /// <returns>Null if the fast path does not support the file. The caller then falls back to libvips.</returns>
    public static JpegPicture? Open(byte[] bytes)
    {
        IPlanarFrame? frame = SequentialFrame.Parse(bytes);
        frame ??= ProgressiveFrame.Parse(bytes) is { IsPlanar: true } progressive ? progressive : null;
        return frame is { Width: <= SideMax, Height: <= SideMax } ? new JpegPicture(frame) : null;
    }

    /// <summary>Downscales the image and encodes it as JPEG.</summary>
    /// <param name="plan">The scaled and cropped dimensions, after orientation is applied.</param>
    /// <param name="place">The top-left corner of the crop in the scaled image.</param>
    /// <param name="quality">The JPEG quality, 1 to 100.</param>
    /// <param name="optimised">Whether to compute optimal Huffman tables.</param>
    /// <returns>Null if the image is corrupt or needs too much memory. The caller then falls back to libvips.</returns>
    public byte[]? ToJpeg(ScalePlan plan, (int X, int Y) place, int quality, bool optimised)
    {
        var sampling = quality < FineColorQuality && !IsGray ? 2 : 1;
        return Use(plan, place, sampling, planes => PlanesEncoder.Encode(planes, sampling, quality, optimised));
    }

    /// <summary>Downscales the image and returns its pixels, for encoders that take RGB input.</summary>
    /// <param name="plan">The scaled and cropped dimensions, after orientation is applied.</param>
    /// <param name="place">The top-left corner of the crop in the scaled image.</param>
    /// <param name="halvesColors">Whether the encoder uses 4:2:0 chroma subsampling.</param>
    /// <returns>
    /// The pixels in row-major order, or null if the image is corrupt or needs too much memory. The caller then falls
    /// back to libvips.
    /// </returns>
    public byte[]? ToPixels(ScalePlan plan, (int X, int Y) place, bool halvesColors = false) =>
        Use(plan, place, halvesColors && !IsGray ? 2 : 1, RgbPixels.Of);

    private byte[]? Use(ScalePlan plan, (int X, int Y) place, int sampling, Func<Plane[], byte[]> make)
    {
        var across = new Direction(Width, plan.ScaledWidth, place.X, plan.CropWidth, IsReversed(1, 4, 5, 8));
        var down = new Direction(Height, plan.ScaledHeight, place.Y, plan.CropHeight, IsReversed(1, 2, 5, 6));
        if (IsTurned) (across, down) = (down, across);
        if (Scaled(across, down, sampling) is not { } planes) return null;
        try
        {
            return make(planes);
        }
        finally
        {
            foreach (var plane in planes) plane.Dispose();
        }
    }

    // One axis of the image in its stored orientation.
    private readonly record struct Direction(int Length, int Scaled, int Start, int Kept, bool IsReversed)
    {
        public double Ratio => (double)Length / Scaled;

        public Taps Taps(int side, double density, int sampling)
        {
            var origin = IsReversed ? Length - (Start * Ratio) : Start * Ratio;
            var step = (IsReversed ? -sampling : sampling) * Ratio;
            var samples = (int)Math.Ceiling(Length * density);
            return new Taps(samples, side, origin * density, step * density, Component.Divided(Kept, sampling));
        }
    }

    private bool IsReversed(params ReadOnlySpan<int> straight) => !straight.Contains(Orientation);

    private Plane[]? Scaled(Direction across, Direction down, int sampling)
    {
        // Cb and Cr have the same sampling factors.
        var luma = ScalingOf(0, across, down, 1);
        var color = IsGray ? luma : ScalingOf(1, across, down, sampling);
        if (Math.Max(PlaneScaler.BufferBytes(luma), PlaneScaler.BufferBytes(color)) > BufferBytesMax) return null;
        ScaledComponent[] components =
            [.. _frame.Sampling.Select((_, i) => new ScaledComponent(_frame.StepsOf(i), i == 0 ? luma : color))];
        try
        {
            if (!_frame.Decode(components)) return null;
            return [.. components.Select(component => component.Scaler.TakeResult(IsTurned))];
        }
        finally
        {
            foreach (var component in components) component.Dispose();
        }
    }

    private Scaling ScalingOf(int component, Direction across, Direction down, int sampling)
    {
        var (side, blocks) = (Side(component, across, down, sampling), _frame.Sampling[component]);
        var (x, y) = Density(component, side);
        var layout = new McuLayout(PlanarFrames.Mcus(_frame).Across, blocks.Across * side, blocks.Down * side);
        return new Scaling(side, layout, across.Taps(side, x, sampling), down.Taps(side, y, sampling));
    }

    // Returns the smallest decoded block size that leaves enough samples for resampling.
    private int Side(int component, Direction across, Direction down, int sampling)
    {
        var side = 1;
        while (side < Component.BlockSide)
        {
            var (x, y) = Density(component, side);
            var reserve = Math.Min(across.Ratio * x, down.Ratio * y) * sampling;
            if (reserve >= (side == 1 ? MeanReserveMin : ReserveMin)) break;
            side++;
        }
        return side;
    }

    // Returns the number of decoded samples per source pixel on each axis.
    private (double X, double Y) Density(int component, int side)
    {
        var (one, first) = (_frame.Sampling[component], _frame.Sampling[0]);
        return ((double)side * one.Across / (Component.BlockSide * first.Across),
            (double)side * one.Down / (Component.BlockSide * first.Down));
    }
}
