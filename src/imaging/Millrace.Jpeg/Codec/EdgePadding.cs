using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using Millrace.Jpeg.Planes;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// Removes the padding from the blocks in a component's last row and column. An encoder may fill the part of a block
/// that lies outside the image with anything, such as black, and the low frequencies alone would blend that padding
/// into the visible samples. Replacing the padding with copies of the last visible sample is a linear operation, so it
/// is applied directly to the coefficients.
/// </summary>
internal sealed class EdgePadding
{
    private const int Full = Component.BlockSide;

    // For each number of visible samples, the row-major matrix that maps a block's frequencies to the corrected ones.
    private static readonly float[][] Matrices = [.. Enumerable.Range(0, Full).Select(ComputeMatrix)];

    private readonly (int Number, float Step)[] _coefficients = new (int, float)[Component.BlockSize];
    private readonly Vector256<float>[] _values = new Vector256<float>[Component.BlockSize];
    private readonly Vector256<float>[] _line = new Vector256<float>[Full];
    private readonly float[] _horizontal;
    private readonly float[] _vertical;
    private readonly int _side;

    /// <param name="steps">The quantization table in zigzag order.</param>
    /// <param name="side">The number of frequencies that are used in each direction.</param>
    /// <param name="size">The dimensions of the component in samples.</param>
    public EdgePadding(ushort[] steps, int side, (int Width, int Height) size)
    {
        (_side, _horizontal, _vertical) = (side, Matrices[size.Width % Full], Matrices[size.Height % Full]);
        // With all frequencies, the scaler can leave out the padding exactly.
        Column = side < Full && size.Width % Full > 0 ? size.Width / Full : -1;
        Row = side < Full && size.Height % Full > 0 ? size.Height / Full : -1;
        for (var number = 0; number < Component.BlockSize; number++)
            _coefficients[Zigzag.NaturalOrder[number]] = (number, steps[number] / 8f);
    }

    /// <summary>The column of blocks that needs correction, or -1.</summary>
    public int Column { get; }

    /// <summary>The row of blocks that needs correction, or -1.</summary>
    public int Row { get; }

    /// <summary>Dequantizes and corrects a group of blocks, and then clears the group.</summary>
    /// <param name="blocks">The group. The blocks to correct must contain all of their coefficients.</param>
    /// <param name="isInRow">Whether the group is in <see cref="Row"/>.</param>
    /// <param name="mcu">The index within the group of the block in <see cref="Column"/>, or -1.</param>
    /// <param name="target">Receives the used frequencies, in rows of <paramref name="stride"/> vectors.</param>
    public void Dequantize(ref BlockGroup blocks, bool isInRow, int mcu, Span<Vector256<float>> target, int stride)
    {
        var (rows, columns) = (isInRow ? Full : _side, mcu < 0 ? _side : Full);
        Load(MemoryMarshal.Cast<short, Vector128<short>>((Span<short>)blocks), rows, columns);
        blocks = default;
        var isInColumn = Vector256.Equals(Vector256<int>.Indices, Vector256.Create(mcu)).AsSingle();
        for (var y = 0; y < _side; y++)
        {
            var line = isInRow ? CorrectVertically(y, columns) : _values.AsSpan(y * Full, Full);
            for (var x = 0; x < _side; x++)
            {
                target[(y * stride) + x] = mcu < 0
                    ? line[x]
                    : Vector256.ConditionalSelect(isInColumn, Sum(line, 1, _horizontal.AsSpan(x * Full)), line[x]);
            }
        }
    }

    private void Load(ReadOnlySpan<Vector128<short>> source, int rows, int columns)
    {
        for (var start = 0; start < rows * Full; start += Full)
        {
            var values = _values.AsSpan(start, columns);
            var coefficients = _coefficients.AsSpan(start, columns);
            for (var x = 0; x < values.Length; x++)
                values[x] = Packing.ToFloats(source[coefficients[x].Number]) * coefficients[x].Step;
        }
    }

    private Span<Vector256<float>> CorrectVertically(int y, int columns)
    {
        for (var x = 0; x < columns; x++) _line[x] = Sum(_values.AsSpan(x), Full, _vertical.AsSpan(y * Full));
        return _line;
    }

    private static Vector256<float> Sum(ReadOnlySpan<Vector256<float>> values, int step, ReadOnlySpan<float> weights)
    {
        var sum = Vector256<float>.Zero;
        for (var i = 0; i < Full; i++) sum += values[i * step] * weights[i];
        return sum;
    }

    private static float[] ComputeMatrix(int visible)
    {
        var matrix = new float[Component.BlockSize];
        for (var i = 0; i < matrix.Length; i++)
        {
            for (var sample = 0; sample < Full; sample++)
                matrix[i] += (float)(Basis(i / Full, sample) * Basis(i % Full, Math.Min(sample, visible - 1)) / Full);
        }
        return matrix;
    }

    private static double Basis(int frequency, int sample) =>
        frequency == 0 ? 1 : Math.Sqrt(2) * Math.Cos((sample + 0.5) * frequency * Math.PI / Full);
}
