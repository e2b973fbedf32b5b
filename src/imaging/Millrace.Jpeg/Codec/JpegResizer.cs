using Millrace.Jpeg.Planes;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// Resizes a JPEG without converting it to RGB. Each component is decoded at the smallest sufficient scale and
/// resampled separately.
/// </summary>
public sealed class JpegResizer
{
    /// <summary>The maximum width or height that libjpeg supports.</summary>
    private const int SideMax = 65_500;

    /// <summary>The minimum number of decoded samples per output sample in each direction.</summary>
    private const double MinOversampling = 1.75;

    /// <summary>
    /// The value that replaces <see cref="MinOversampling"/> when each block is decoded to a single sample. It is lower
    /// because averaging a block is already a good downsampling filter.
    /// </summary>
    private const double MinDcOnlyOversampling = 1.6;

    private readonly IPlanarFrame _frame;

    private JpegResizer(IPlanarFrame frame) => _frame = frame;

    /// <summary>The ICC profile, or empty if there is none.</summary>
    public ReadOnlyMemory<byte> Profile => _frame.Applications.Profile;

    /// <inheritdoc cref="ApplicationSegments.Metadata"/>
    public IReadOnlyList<ReadOnlyMemory<byte>> Metadata => _frame.Applications.Metadata;

    /// <summary>The width after orientation is applied.</summary>
    public int Width => IsTransposed ? _frame.Height : _frame.Width;

    /// <summary>The height after orientation is applied.</summary>
    public int Height => IsTransposed ? _frame.Width : _frame.Height;

    /// <summary>Whether the image is grayscale, with one byte per pixel instead of three.</summary>
    public bool IsGray => _frame.Sampling.Count == 1;

    private int Orientation => _frame.Applications.Orientation;

    private bool IsTransposed => ScaleAxis.IsTransposed(Orientation);

    /// <summary>Parses the headers of a JPEG file.</summary>
    /// <returns>Null if the fast path does not support the file. The caller then falls back to libvips.</returns>
    public static JpegResizer? Open(byte[] bytes)
    {
        IPlanarFrame? frame = SequentialFrame.Parse(bytes);
        frame ??= ProgressiveFrame.Parse(bytes) is { IsPlanar: true } progressive ? progressive : null;
        return frame is { Width: <= SideMax, Height: <= SideMax } ? new JpegResizer(frame) : null;
    }

    /// <summary>Scales the image. The caller must dispose the result.</summary>
    /// <returns>Null if the image is corrupt or needs too much memory. The caller then falls back to libvips.</returns>
    public PlanarImage? Resize(Framing framing)
    {
        var (across, down, isTransposed) = ScaleAxis.Create((_frame.Width, _frame.Height), Orientation, framing);
        // Cb and Cr have the same sampling factors.
        var luma = CreateScaling(0, across, down, 1, isTransposed);
        var color = IsGray ? luma : CreateScaling(1, across, down, framing.Sampling, isTransposed);
        if (!PlaneScaler.FitsInMemory(luma) || !PlaneScaler.FitsInMemory(color)) return null;
        ScaledComponent[] components =
            [.. _frame.Sampling.Select(
                (_, i) => new ScaledComponent(_frame.GetQuantizationTable(i), i == 0 ? luma : color, GetSize(i)))];
        try
        {
            if (!_frame.Decode(components)) return null;
            return new([.. components.Select(each => each.Scaler.TakeResult())], framing.Sampling);
        }
        finally
        {
            foreach (var component in components) component.Dispose();
        }
    }

    private (int Width, int Height) GetSize(int component)
    {
        var (x, y) = GetDensity(component, Component.BlockSide);
        return ((int)Math.Ceiling(_frame.Width * x), (int)Math.Ceiling(_frame.Height * y));
    }

    private Scaling CreateScaling(int component, ScaleAxis across, ScaleAxis down, int sampling, bool isTransposed)
    {
        var (side, blocks) = (ChooseBlockSize(component, across, down, sampling), _frame.Sampling[component]);
        var (x, y) = GetDensity(component, side);
        var layout = new McuLayout(PlanarFrames.CountMcus(_frame).Across, blocks.Across * side, blocks.Down * side);
        // Whole blocks reach the scaler as samples.
        var waves = side == Component.BlockSide ? 1 : side;
        return new(side, layout, across.Taps(waves, x, sampling), down.Taps(waves, y, sampling), isTransposed);
    }

    // Returns the smallest decoded block size that leaves enough samples for resampling.
    private int ChooseBlockSize(int component, ScaleAxis across, ScaleAxis down, int sampling)
    {
        // The low frequencies alone would blend the pixels outside a crop into its edge.
        var (blocksAcross, blocksDown) = GetDensity(component, 1);
        if (across.CutsBlock((int)(1 / blocksAcross), _frame.Width)
            || down.CutsBlock((int)(1 / blocksDown), _frame.Height))
        {
            return Component.BlockSide;
        }
        var side = 1;
        while (side < Component.BlockSide)
        {
            var (x, y) = GetDensity(component, side);
            var reserve = Math.Min(across.Ratio * x, down.Ratio * y) * sampling;
            if (reserve >= (side == 1 ? MinDcOnlyOversampling : MinOversampling)) break;
            side++;
        }
        return side;
    }

    // Returns the number of decoded samples per source pixel on each axis.
    private (double X, double Y) GetDensity(int component, int side)
    {
        var (one, first) = (_frame.Sampling[component], _frame.Sampling[0]);
        return ((double)side * one.Across / (Component.BlockSide * first.Across),
            (double)side * one.Down / (Component.BlockSide * first.Down));
    }
}
