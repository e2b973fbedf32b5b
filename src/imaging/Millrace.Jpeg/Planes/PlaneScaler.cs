using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace Millrace.Jpeg.Planes;

/// <summary>The layout of the coefficients in one MCU row of a plane.</summary>
/// <param name="Mcus">The number of MCUs per row.</param>
/// <param name="Width">The number of coefficient columns per MCU.</param>
/// <param name="Height">The number of coefficient rows per MCU.</param>
internal readonly record struct McuLayout(int Mcus, int Width, int Height)
{
    /// <summary>
    /// The number of vectors per row. Each vector contains the same column of eight consecutive MCUs.
    /// </summary>
    public int Vectors { get; } = (Mcus + FloatSquare.Side - 1) / FloatSquare.Side * Width;

    /// <summary>The number of <see cref="FloatRun"/> elements per row.</summary>
    public int Runs => (Vectors + FloatRun.Vectors - 1) / FloatRun.Vectors;
}

/// <summary>
/// The scaling parameters of a plane. <c>Side</c> is the number of frequencies used per block in each direction.
/// </summary>
internal sealed record Scaling(int Side, McuLayout Layout, FilterTaps Across, FilterTaps Down);

/// <summary>
/// Produces a scaled plane directly from DCT coefficients as they are decoded. A ring buffer contains the input rows
/// that the filter still needs. Output rows are filtered vertically and transposed in groups of 8, and then filtered
/// horizontally in groups of 32.
/// </summary>
internal sealed class PlaneScaler : IDisposable
{
    /// <summary>Scaling a large image to a very wide, short output can exceed this limit.</summary>
    public const int BufferBytesMax = 16 << 20;

    private const int Side = FloatSquare.Side;

    private readonly FilterTaps _across;
    private readonly FilterTaps _down;
    private readonly McuLayout _layout;
    private readonly int _ringRows;
    private readonly RunBuffer _ring;
    private readonly RunBuffer _columns;

    // The vectors of a row that contain the columns in use.
    private readonly (int First, int End) _vectors;
    private Plane? _transposed;
    private int _inputStart;
    private int _rowsIn;
    private int _rowsOut;

    public PlaneScaler(Scaling scaling)
    {
        var (_, layout, across, down) = scaling;
        (_layout, _across, _down, _ringRows) = (layout, across, down, ComputeRingRows(layout, down));
        Stride = layout.Runs * FloatRun.Vectors;
        var group = Side * layout.Width;
        _vectors = (across.First(0) / group * layout.Width,
            (across.End(across.Length - 1) + group - 1) / group * layout.Width);
        _ring = new RunBuffer(_ringRows * layout.Runs);
        _columns = new RunBuffer(layout.Vectors * Side);
        _transposed = new Plane(down.Length, across.Length);
    }

    /// <summary>The buffer for the next MCU row, with <see cref="Stride"/> vectors per row.</summary>
    public Span<Vector256<float>> Input => MemoryMarshal.Cast<FloatRun, Vector256<float>>(_ring.Runs[_inputStart..]);

    public int Stride { get; }

    /// <summary>Returns the working memory that a scaler needs in bytes, excluding the output.</summary>
    public static long GetBufferSize(Scaling scaling) =>
        (ComputeRingRows(scaling.Layout, scaling.Down) + (long)FloatRun.Length)
        * scaling.Layout.Runs * FloatRun.Length * sizeof(float);

    public static bool FitsInMemory(Scaling scaling) => GetBufferSize(scaling) <= BufferBytesMax;

    /// <summary>Returns whether the result depends on a vector of the next MCU row.</summary>
    public bool Needs(int vector) => vector >= _vectors.First && vector < _vectors.End
        && _rowsOut < _down.Length && _rowsIn + _layout.Height > _down.First(0);

    /// <summary>
    /// Consumes the MCU row in <see cref="Input"/> and computes every output row whose input is complete.
    /// </summary>
    public void Advance()
    {
        _rowsIn += _layout.Height;
        _inputStart = _rowsIn % _ringRows * _layout.Runs;
        while (Math.Min(Side, _down.Length - _rowsOut) is > 0 and var rows && _down.End(_rowsOut + rows - 1) <= _rowsIn)
        {
            FilterVertically(rows);
            _rowsOut += rows;
            if (_rowsOut % FloatRun.Length == 0 || _rowsOut == _down.Length) FilterHorizontally();
        }
    }

    /// <summary>
    /// Transfers ownership of the output plane to the caller. Call this method once, after the last row.
    /// </summary>
    /// <param name="isTransposed">Whether to swap rows and columns.</param>
    public Plane TakeResult(bool isTransposed)
    {
        if (_rowsOut < _down.Length || _transposed is not { } plane)
            throw new InvalidOperationException("The scaled JPEG color plane is incomplete or was already retrieved.");
        _transposed = null;
        for (var x = 0; _down.IsReversed && x < plane.Height; x++) plane.Row(x).Reverse();
        if (isTransposed) return plane;
        using (plane) return plane.Transpose();
    }

    public void Dispose()
    {
        _ring.Dispose();
        _columns.Dispose();
        _transposed?.Dispose();
    }

    // Returns a ring buffer height that covers all MCU rows needed by any group of eight output rows.
    private static int ComputeRingRows(McuLayout layout, FilterTaps down)
    {
        var most = 0;
        for (var top = 0; top < down.Length; top += Side)
        {
            var last = down.End(Math.Min(top + Side, down.Length) - 1) - 1;
            most = Math.Max(most, (last / layout.Height) - (down.First(top) / layout.Height) + 1);
        }
        return most * layout.Height;
    }

    private void FilterVertically(int rows)
    {
        var runs = _layout.Runs;
        var ring = _ring.Runs;
        Span<int> starts = stackalloc int[Side];
        Span<FloatRun> sums = stackalloc FloatRun[Side];
        FloatSquare square = default, turned = default;
        for (var y = 0; y < rows; y++) starts[y] = _down.First(_rowsOut + y) % _ringRows * runs;
        for (var vector = _vectors.First & -FloatRun.Vectors; vector < _vectors.End; vector++)
        {
            var (run, part) = Math.DivRem(vector, FloatRun.Vectors);
            for (var y = 0; part == 0 && y < rows; y++)
                FloatRun.Sum(ring, starts[y] + run, runs, _down.Weights(_rowsOut + y), ref sums[y]);
            for (var y = 0; y < Side; y++) square[y] = sums[y][part];
            square.Transpose(ref turned);
            PutColumns(vector, turned);
        }
    }

    private void PutColumns(int vector, in FloatSquare columns)
    {
        var (width, part) = (_layout.Width, _rowsOut / Side % FloatRun.Vectors);
        var (group, column) = Math.DivRem(vector, width);
        var target = _columns.Runs[((group * Side * width) + column)..];
        for (var mcu = 0; mcu < Side; mcu++) target[mcu * width][part] = columns[mcu];
    }

    private void FilterHorizontally()
    {
        var top = (_rowsOut - 1) & -FloatRun.Length;
        FloatRun sum = default;
        for (var x = 0; x < _across.Length; x++)
        {
            FloatRun.Sum(_columns.Runs, _across.First(x), 1, _across.Weights(x), ref sum);
            sum.WriteSamples(_transposed!.RowAt(_across.IsReversed ? _across.Length - 1 - x : x)[top..]);
        }
    }
}
