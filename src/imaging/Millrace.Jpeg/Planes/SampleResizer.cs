using System.Runtime.Intrinsics;

namespace Millrace.Jpeg.Planes;

/// <summary>The layout of an image whose samples a decoder delivers row by row.</summary>
/// <param name="Width">The stored width.</param>
/// <param name="Height">The stored height.</param>
public sealed record SampleLayout(int Width, int Height)
{
    /// <summary>Whether there is only a luma component.</summary>
    public bool IsGray { get; init; }

    /// <summary>The number of pixels per chroma sample in each direction: 1 or 2.</summary>
    public (int Across, int Down) Sampling { get; init; } = (1, 1);

    /// <summary>Whether luma ranges from 16 to 235 and chroma from 16 to 240, instead of from 0 to 255.</summary>
    public bool IsLimitedRange { get; init; }

    /// <summary>The Exif orientation, 1 to 8.</summary>
    public int Orientation { get; init; } = 1;

    /// <summary>The size after orientation is applied.</summary>
    public (int Width, int Height) OrientedSize =>
        ScaleAxis.IsTransposed(Orientation) ? (Height, Width) : (Width, Height);
}

/// <summary>Downscales 8-bit samples as a decoder delivers them, so that only a few rows are in memory.</summary>
public sealed class SampleResizer : IDisposable
{
    /// <summary>The filter weights need memory in proportion to the length of a side.</summary>
    internal const int SourceSideMax = 65_535;

    private const int Side = FloatSquare.Side;

    private readonly SampleLayout _source;
    private readonly PlaneScaler[] _scalers;
    private readonly int _sampling;

    private SampleResizer(SampleLayout source, PlaneScaler[] scalers, int sampling) =>
        (_source, _scalers, _sampling) = (source, scalers, sampling);

    /// <returns>Null if scaling needs too much memory.</returns>
    public static SampleResizer? Create(SampleLayout source, Framing framing)
    {
        if (Math.Max(source.Width, source.Height) > SourceSideMax) return null;
        var (across, down, isTransposed) = ScaleAxis.Create((source.Width, source.Height), source.Orientation, framing);
        var luma = CreateScaling((1, 1), 1);
        var color = source.IsGray ? luma : CreateScaling(source.Sampling, framing.Sampling);
        if (!PlaneScaler.FitsInMemory(luma) || !PlaneScaler.FitsInMemory(color)) return null;
        PlaneScaler[] scalers = source.IsGray ? [new(luma)] : [new(luma), new(color), new(color)];
        return new(source, scalers, framing.Sampling);

        // A sample is a block with a single coefficient.
        Scaling CreateScaling((int Across, int Down) stored, int outputSize) => new(
            1, new McuLayout((source.Width + stored.Across - 1) / stored.Across, 1, 1),
            across.Taps(1, 1.0 / stored.Across, outputSize), down.Taps(1, 1.0 / stored.Down, outputSize), isTransposed);
    }

    /// <summary>Adds the next row of one component: 0 for Y, 1 for Cb and 2 for Cr.</summary>
    public void AddSamples(int component, ReadOnlySpan<byte> row)
    {
        var (zero, gain) = !_source.IsLimitedRange ? (128f, 1f)
            : component == 0 ? (16 + (128 * 219 / 255f), 255 / 219f)
            : (128f, 255 / 224f);
        var target = _scalers[component].Input;
        var whole = row.Length / Side;
        for (var x = 0; x < whole; x++)
            target[x] = (Packing.ToFloats(row.Slice(x * Side, Side)) - Vector256.Create(zero)) * gain;
        if (row.Length % Side != 0)
        {
            Span<byte> tail = stackalloc byte[Side];
            row[(whole * Side)..].CopyTo(tail);
            target[whole] = (Packing.ToFloats(tail) - Vector256.Create(zero)) * gain;
        }
        _scalers[component].Advance();
    }

    /// <summary>Adds the next row of all components as RGB pixels. The layout must have full chroma.</summary>
    /// <param name="pixelBytes">3 for RGB, or 4 if each pixel has a fourth byte that is ignored.</param>
    public void AddPixels(ReadOnlySpan<byte> row, int pixelBytes)
    {
        YCbCrRows.Convert(row, pixelBytes, _scalers[0].Input, _scalers[1].Input, _scalers[2].Input);
        foreach (var scaler in _scalers) scaler.Advance();
    }

    /// <summary>Returns the result after the last row. The caller must dispose it.</summary>
    public PlanarImage Finish() => new([.. _scalers.Select(scaler => scaler.TakeResult())], _sampling);

    public void Dispose()
    {
        foreach (var scaler in _scalers) scaler.Dispose();
    }
}
