using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Planes;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// An ordinary JPEG that is resized to another one without ever being RGB: its planes are decoded no larger than they
/// are needed, scaled each by itself, and coded again.
/// </summary>
public sealed class JpegPicture
{
    /// <summary>What libjpeg takes.</summary>
    private const int SideMax = 65_500;

    private const int FirstTurned = 5;

    /// <summary>From this quality on, colour is as fine as luminance; libvips has the same.</summary>
    private const int FineColorQuality = 90;

    /// <summary>Samples that a decoded plane has for one of the result at least, in each direction.</summary>
    private const double ReserveMin = 1.75;

    /// <summary>The same where a block is one sample: its mean, which is a good reduction by itself.</summary>
    private const double MeanReserveMin = 1.6;

    /// <summary>For scaling a plane. A large picture needs more if it is squeezed to a few long rows.</summary>
    private const int BufferBytesMax = 16 << 20;

    private readonly IPlanarFrame _frame;

    private JpegPicture(IPlanarFrame frame) => _frame = frame;

    /// <summary>ICC profile; empty where it has none.</summary>
    public ReadOnlyMemory<byte> Profile => _frame.Applications.Profile;

    /// <summary>Width once upright.</summary>
    public int Width => IsTurned ? _frame.Height : _frame.Width;

    /// <summary>Height once upright.</summary>
    public int Height => IsTurned ? _frame.Width : _frame.Height;

    /// <summary>Whether it has no colours: then its pixels have one byte, otherwise three.</summary>
    public bool IsGray => _frame.Sampling.Count == 1;

    private int Orientation => _frame.Applications.Orientation;

    private bool IsTurned => Orientation >= FirstTurned;

    /// <summary>Reads the headers.</summary>
    /// <param name="bytes">The whole file.</param>
    /// <returns>Null where it is out of the ordinary: then it is for libvips.</returns>
    public static JpegPicture? Open(byte[] bytes)
    {
        IPlanarFrame? frame = SequentialFrame.Parse(bytes);
        frame ??= ProgressiveFrame.Parse(bytes) is { IsPlanar: true } progressive ? progressive : null;
        return frame is { Width: <= SideMax, Height: <= SideMax } ? new JpegPicture(frame) : null;
    }

    /// <summary>Makes a smaller JPEG.</summary>
    /// <param name="plan">What the upright picture is scaled and cropped to.</param>
    /// <param name="place">Top left of what is kept, in the scaled picture.</param>
    /// <param name="quality">1 to 100.</param>
    /// <param name="optimised">Whether Huffman codes are made for the picture.</param>
    /// <returns>Null where it is damaged or needs too much memory: then it is for libvips.</returns>
    public byte[]? ToJpeg(ScalePlan plan, (int X, int Y) place, int quality, bool optimised)
    {
        var sampling = quality < FineColorQuality && !IsGray ? 2 : 1;
        return Use(plan, place, sampling, planes => PlanesEncoder.Encode(planes, sampling, quality, optimised));
    }

    /// <summary>Makes smaller pixels, for an encoder that takes them in RGB.</summary>
    /// <param name="plan">What the upright picture is scaled and cropped to.</param>
    /// <param name="place">Top left of what is kept, in the scaled picture.</param>
    /// <param name="halvesColors">Whether the encoder keeps no more than a colour for four pixels.</param>
    /// <returns>Row by row; null where it is damaged or needs too much memory: then it is for libvips.</returns>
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

    // One direction of the picture as it is stored.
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
        // Both colours have the same sampling.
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

    // The smallest that leaves enough for scaling.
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

    // Samples of the decoded plane for a pixel of the picture.
    private (double X, double Y) Density(int component, int side)
    {
        var (one, first) = (_frame.Sampling[component], _frame.Sampling[0]);
        return ((double)side * one.Across / (Component.BlockSide * first.Across),
            (double)side * one.Down / (Component.BlockSide * first.Down));
    }
}
