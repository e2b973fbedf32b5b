using System.Runtime.CompilerServices;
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
/// <c>IsTransposed</c> swaps the rows and columns of the result.
/// </summary>
internal sealed record Scaling(int Side, McuLayout Layout, FilterTaps Across, FilterTaps Down, bool IsTransposed);

/// <summary>
/// Produces a scaled plane from DCT coefficients or samples as they are decoded. A ring buffer contains the input
/// rows that the filter still needs. Output rows are filtered vertically and transposed in groups of 8, and then
/// filtered horizontally in bands of 32.
/// </summary>
internal sealed class PlaneScaler : IDisposable
{
    /// <summary>Scaling a large image to a very wide, short output can exceed this limit.</summary>
    public const int BufferBytesMax = 16 << 20;

    private const int Side = FloatSquare.Side;

    // The vertical filter works on this many runs of eight rows at a time, whose input fits the first-level cache.
    private const int TileRuns = 4;
    private const int TileHalves = 2 * TileRuns * FloatRun.Vectors;

    private readonly FilterTaps _across;
    private readonly FilterTaps _down;
    private readonly McuLayout _layout;
    private readonly int _ringRows;
    private readonly RunBuffer _ring;
    private readonly RunBuffer _columns;
    private readonly RunBuffer _sums = new(Side * TileRuns);

    // The vectors of a row that contain the columns in use.
    private readonly (int First, int End) _vectors;
    private readonly bool _isTransposed;
    private readonly bool _isCopy;
    private Plane? _result;
    private int _inputStart;
    private int _rowsIn;
    private int _rowsOut;

    public PlaneScaler(Scaling scaling)
    {
        var (_, layout, across, down, isTransposed) = scaling;
        (_layout, _across, _down, _ringRows) = (layout, across, down, ComputeRingRows(layout, down));
        Stride = layout.Runs * FloatRun.Vectors;
        var group = Side * layout.Width;
        _vectors = (across.First(0) / group * layout.Width,
            (across.End(across.Length - 1) + group - 1) / group * layout.Width);
        _ring = new RunBuffer(_ringRows * layout.Runs);
        _columns = new RunBuffer(layout.Vectors * Side);
        _isTransposed = isTransposed;
        _isCopy = across.IsCopy && down.IsCopy && !isTransposed && layout.Width % FloatRun.Vectors == 0;
        _result = isTransposed ? new(down.Length, across.Length) : new(across.Length, down.Length);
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
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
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
            if (_isCopy) CopyRows(rows);
            else Filter(rows);
            _rowsOut += rows;
        }
    }

    /// <summary>
    /// Transfers ownership of the output plane to the caller. Call this method once, after the last row.
    /// </summary>
    public Plane TakeResult()
    {
        if (_rowsOut < _down.Length || _result is not { } plane)
            throw new InvalidOperationException("The scaled JPEG color plane is incomplete or was already retrieved.");
        _result = null;
        var isMirrored = _isTransposed ? _down.IsReversed : _across.IsReversed;
        for (var y = 0; isMirrored && y < plane.Height; y++) plane.Row(y).Reverse();
        return plane;
    }

    public void Dispose()
    {
        _ring.Dispose();
        _columns.Dispose();
        _sums.Dispose();
        _result?.Dispose();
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

    // Returns the row of the result for an index of the filter that runs down the result.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Span<byte> GetRow(FilterTaps taps, int index) =>
        _result!.RowAt(taps.IsReversed ? taps.Length - 1 - index : index);

    private void CopyRows(int rows)
    {
        var (quads, (first, end)) = (_layout.Width / FloatRun.Vectors, _vectors);
        var line = MemoryMarshal.Cast<FloatRun, int>(_columns.Runs);
        for (var y = _rowsOut; y < _rowsOut + rows; y++)
        {
            var source = _ring.Runs.Slice(_down.First(y) % _ringRows * _layout.Runs, _layout.Runs);
            for (var group = first / FloatRun.Vectors; group < end / FloatRun.Vectors; group += quads)
            {
                for (var quad = 0; quad < quads; quad++)
                    Scatter(source[group + quad], line[((group * Side) + quad)..], quads);
            }
            MemoryMarshal.AsBytes(line).Slice(_across.First(0), _across.Length).CopyTo(GetRow(_down, y));
        }
    }

    // Writes four adjacent samples for each of eight MCUs.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Scatter(in FloatRun run, Span<int> target, int stride)
    {
        var samples = FloatRun.Interleave(run[0], run[1], run[2], run[3]);
        var (lower, upper) = (samples.GetLower(), samples.GetUpper());
        (target[0], target[stride], target[2 * stride]) = (lower[0], lower[1], lower[2]);
        (target[3 * stride], target[4 * stride], target[5 * stride]) = (lower[3], upper[0], upper[1]);
        (target[6 * stride], target[7 * stride]) = (upper[2], upper[3]);
    }

    private void Filter(int rows)
    {
        FilterVertically(rows);
        var (top, end) = (_rowsOut & -FloatRun.Length, _rowsOut + rows);
        if (end % FloatRun.Length != 0 && end != _down.Length) return;
        if (_isTransposed) WriteColumns(top);
        else WriteRows(top, end);
    }

    private void FilterVertically(int rows)
    {
        var (width, part) = (_layout.Width, _rowsOut / Side % FloatRun.Vectors);
        var (first, end) = (_vectors.First / FloatRun.Vectors, ((_vectors.End - 1) / FloatRun.Vectors) + 1);
        var columns = MemoryMarshal.Cast<FloatRun, Vector256<float>>(_columns.Runs)[part..];
        var sums = _sums.Runs;
        var halves = MemoryMarshal.Cast<FloatRun, Vector128<float>>(sums);
        var (group, column) = Math.DivRem(first * FloatRun.Vectors, width);
        for (var run = first; run < end; run += TileRuns)
        {
            var count = Math.Min(TileRuns, end - run);
            for (var y = 0; y < rows; y++) SumRows(_rowsOut + y, run, sums.Slice(y * TileRuns, count));
            var vectors = Math.Min(count * FloatRun.Vectors, _vectors.End - (run * FloatRun.Vectors));
            for (var vector = 0; vector < vectors; vector++)
            {
                FloatSquare.Transpose(
                    halves.Slice(2 * vector, (7 * TileHalves) + 2), TileHalves,
                    columns[(((group * Side * width) + column) * FloatRun.Vectors)..], width * FloatRun.Vectors);
                if (++column == width) (group, column) = (group + 1, 0);
            }
        }
    }

    private void SumRows(int y, int firstRun, Span<FloatRun> sums)
    {
        var (runs, at) = (_layout.Runs, (_down.First(y) % _ringRows * _layout.Runs) + firstRun);
        var ring = _ring.Runs;
        var weights = _down.Weights(y);
        foreach (ref var sum in sums) FloatRun.Sum(ring, at++, runs, weights, ref sum);
    }

    private void SumColumns(int first, Span<FloatRun> sums)
    {
        var across = _across;
        var source = _columns.Runs;
        foreach (ref var sum in sums)
        {
            var weights = across.Weights(first);
            FloatRun.Sum(source.Slice(across.First(first++), weights.Length), weights, ref sum);
        }
    }

    private void WriteColumns(int top)
    {
        var sums = _sums.Runs[..FloatRun.Length];
        for (var left = 0; left < _across.Length; left += sums.Length)
        {
            var count = Math.Min(sums.Length, _across.Length - left);
            SumColumns(left, sums[..count]);
            for (var x = 0; x < count; x++) sums[x].WriteSamples(GetRow(_across, left + x)[top..]);
        }
    }

    // Four columns are packed into 32-bit elements, so that one transposition yields 32 samples of eight rows.
    private void WriteRows(int top, int end)
    {
        var sums = _sums.Runs[..FloatRun.Length];
        FloatSquare square = default, turned = default;
        for (var left = 0; left < _across.Length; left += sums.Length)
        {
            SumColumns(left, sums[..Math.Min(sums.Length, _across.Length - left)]);
            for (var y = top; y < end; y += Side)
            {
                var part = (y / Side) & (FloatRun.Vectors - 1);
                for (var i = 0; i < Side; i++)
                {
                    var four = sums.Slice(4 * i, 4);
                    square[i] =
                        FloatRun.Interleave(four[0][part], four[1][part], four[2][part], four[3][part]).AsSingle();
                }
                square.Transpose(ref turned);
                for (var i = 0; i < Math.Min(Side, end - y); i++)
                    turned[i].AsByte().CopyTo(GetRow(_down, y + i)[left..]);
            }
        }
    }
}
