using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using Millrace.Jpeg.Planes;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// Dequantizes the blocks of one component and passes them to its scaler. If only the lowest frequencies are used,
/// the scaler's filter includes the inverse DCT. Otherwise, the scaler gets samples.
/// </summary>
internal sealed class ScaledComponent : IDisposable
{
    private readonly int _side;
    private readonly int _mcuWidth;
    private readonly (int Number, int Offset, float Step)[] _used;
    private readonly (int Across, int Down) _blocks;
    private readonly BlockDecoder? _decoder;

    // The first MCU of the group, and the MCU row, that contain padded blocks. The value is -1 if there are none.
    private readonly int _paddedGroup;
    private readonly int _paddedRow;
    private int _row;

    /// <param name="steps">The quantization table in zigzag order.</param>
    /// <param name="size">The dimensions of the component in samples.</param>
    public ScaledComponent(ushort[] steps, Scaling scaling, (int Width, int Height) size)
    {
        var side = scaling.Side;
        (_side, _mcuWidth, Scaler) = (side, scaling.Layout.Width, new PlaneScaler(scaling));
        _blocks = (scaling.Layout.Width / side, scaling.Layout.Height / side);
        _decoder = side == Component.BlockSide ? new(steps) : null;
        Padding = new EdgePadding(steps, side, size);
        _paddedGroup = Padding.Column < 0 ? -1 : Padding.Column / _blocks.Across / BlockGroup.Mcus * BlockGroup.Mcus;
        _paddedRow = Padding.Row < 0 ? -1 : Padding.Row / _blocks.Down;
        _used = new (int, int, float)[side * side];
        for (var number = 0; number < Component.BlockSize; number++)
        {
            var (row, column) = Math.DivRem((int)Zigzag.NaturalOrder[number], Component.BlockSide);
            if (row >= side || column >= side) continue;
            // The DC coefficient is eight times the block average.
            _used[(row * side) + column] = (number, (row * Scaler.Stride) + column, steps[number] / 8f);
            Used |= 1UL << number;
        }
    }

    public PlaneScaler Scaler { get; }

    /// <summary>The blocks at the edges, which need all of their coefficients.</summary>
    public EdgePadding Padding { get; }

    /// <summary>A bit mask of the coefficients that the other blocks need, in zigzag order.</summary>
    public ulong Used { get; }

    /// <summary>Moves the used coefficients to the scaler and sets them to zero in the group.</summary>
    /// <param name="blocks">A block group from the current MCU row.</param>
    /// <param name="firstMcu">The index of the group's first MCU, a multiple of 8.</param>
    /// <param name="x">The block's column within its MCU.</param>
    /// <param name="y">The block's row within its MCU.</param>
    public void Dequantize(ref BlockGroup blocks, int firstMcu, int x, int y)
    {
        var vector = firstMcu / BlockGroup.Mcus * _mcuWidth;
        if (!Scaler.Needs(vector))
        {
            blocks = default;
            return;
        }
        var source = MemoryMarshal.Cast<short, Vector128<short>>((Span<short>)blocks);
        var target = Scaler.Input[(vector + (((y * Scaler.Stride) + x) * _side))..];
        if (_decoder is not null)
        {
            _decoder.Decode(ref blocks, target, Scaler.Stride);
            return;
        }
        if ((firstMcu == _paddedGroup || _row == _paddedRow) && TryDequantizePadded(ref blocks, firstMcu, x, y, target))
            return;
        foreach (var (number, offset, step) in _used)
        {
            ref var frequency = ref source[number];
            target[offset] = Packing.ToFloats(frequency) * step;
            frequency = default;
        }
    }

    /// <summary>Completes the current MCU row.</summary>
    public void Advance()
    {
        _row++;
        Scaler.Advance();
    }

    public void Dispose()
    {
        _decoder?.Dispose();
        Scaler.Dispose();
    }

    private bool TryDequantizePadded(ref BlockGroup blocks, int firstMcu, int x, int y, Span<Vector256<float>> target)
    {
        var isInRow = (_row * _blocks.Down) + y == Padding.Row;
        var isInColumn = firstMcu == _paddedGroup && x == Padding.Column % _blocks.Across;
        if (!isInRow && !isInColumn) return false;
        var mcu = isInColumn ? (Padding.Column / _blocks.Across) - firstMcu : -1;
        Padding.Dequantize(ref blocks, isInRow, mcu, target, Scaler.Stride);
        return true;
    }
}
