using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace Millrace.Jpeg.Planes;

/// <summary>How the coefficients of a plane arrive: a row of MCUs at a time.</summary>
/// <param name="Mcus">In a row.</param>
/// <param name="Width">Columns of coefficients in an MCU.</param>
/// <param name="Height">Rows of coefficients in an MCU.</param>
internal readonly record struct McuLayout(int Mcus, int Width, int Height)
{
    /// <summary>Vectors of a row. Each holds the same column of eight MCUs that follow one another.</summary>
    public int Vectors { get; } = (Mcus + FloatSquare.Side - 1) / FloatSquare.Side * Width;

    /// <summary><see cref="FloatRun"/>s of a row.</summary>
    public int Runs => (Vectors + FloatRun.Vectors - 1) / FloatRun.Vectors;
}

/// <summary>How a plane is scaled; <c>Side</c> is how many frequencies of a block count in each direction.</summary>
internal sealed record Scaling(int Side, McuLayout Layout, Taps Across, Taps Down);

/// <summary>
/// Makes a scaled plane of DCT coefficients while they are decoded. A ring buffer holds the rows that the filter still
/// needs. Eight rows of the result are filtered vertically at a time and transposed; 32 are then filtered horizontally.
/// </summary>
internal sealed class PlaneScaler : IDisposable
{
    private const int Side = FloatSquare.Side;

    private readonly Taps _across;
    private readonly Taps _down;
    private readonly McuLayout _layout;
    private readonly int _ringRows;
    private readonly RunBuffer _ring;
    private readonly RunBuffer _columns;
    private Plane? _transposed;
    private int _inputStart;
    private int _rowsIn;
    private int _rowsOut;

    public PlaneScaler(Scaling scaling)
    {
        var (_, layout, across, down) = scaling;
        (_layout, _across, _down, _ringRows) = (layout, across, down, RingRows(layout, down));
        Stride = layout.Runs * FloatRun.Vectors;
        _ring = new RunBuffer(_ringRows * layout.Runs);
        _columns = new RunBuffer(layout.Vectors * Side);
        _transposed = new Plane(down.Length, across.Length);
    }

    /// <summary>Where the next row of MCUs is to be written, with <see cref="Stride"/> vectors a row.</summary>
    public Span<Vector256<float>> Input => MemoryMarshal.Cast<FloatRun, Vector256<float>>(_ring.Runs[_inputStart..]);

    public int Stride { get; }

    /// <summary>The memory that a scaler would take beside its result.</summary>
    public static long BufferBytes(Scaling scaling) => (RingRows(scaling.Layout, scaling.Down) + (long)FloatRun.Length)
        * scaling.Layout.Runs * FloatRun.Length * sizeof(float);

    /// <summary>Takes what was written to <see cref="Input"/>, and makes the rows that it completes.</summary>
    public void Advance()
    {
        _rowsIn += _layout.Height;
        _inputStart = _rowsIn % _ringRows * _layout.Runs;
        while (Math.Min(Side, _down.Length - _rowsOut) is > 0 and var rows && _down.End(_rowsOut + rows - 1) <= _rowsIn)
        {
            FilterDown(rows);
            _rowsOut += rows;
            if (_rowsOut % FloatRun.Length == 0 || _rowsOut == _down.Length) FilterAcross();
        }
    }

    /// <summary>Hands over the result, once, after the last row; the caller disposes it.</summary>
    /// <param name="isTransposed">Whether the source's columns become its rows.</param>
    public Plane TakeResult(bool isTransposed)
    {
        if (_rowsOut < _down.Length || _transposed is not { } plane)
            throw new InvalidOperationException("The plane is not complete, or was taken before.");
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

    // The most rows of MCUs that eight rows of the result touch.
    private static int RingRows(McuLayout layout, Taps down)
    {
        var most = 0;
        for (var top = 0; top < down.Length; top += Side)
        {
            var last = down.End(Math.Min(top + Side, down.Length) - 1) - 1;
            most = Math.Max(most, (last / layout.Height) - (down.First(top) / layout.Height) + 1);
        }
        return most * layout.Height;
    }

    private void FilterDown(int rows)
    {
        var (runs, vectors) = (_layout.Runs, _layout.Vectors);
        var ring = _ring.Runs;
        Span<int> starts = stackalloc int[Side];
        Span<FloatRun> sums = stackalloc FloatRun[Side];
        FloatSquare square = default, turned = default;
        for (var y = 0; y < rows; y++) starts[y] = _down.First(_rowsOut + y) % _ringRows * runs;
        for (var vector = 0; vector < vectors; vector++)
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

    private void FilterAcross()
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
