using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using Millrace.Jpeg.Planes;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// Dequantizes the blocks of one component and passes them to its scaler. Only the lowest frequencies are used, which
/// yields a downscaled image.
/// </summary>
internal sealed class ScaledComponent : IDisposable
{
    private readonly int _side;
    private readonly int _mcuWidth;
    private readonly (int Number, int Offset, float Step)[] _used;

    /// <param name="steps">The quantization table in zigzag order.</param>
    public ScaledComponent(ushort[] steps, Scaling scaling)
    {
        var side = scaling.Side;
        (_side, _mcuWidth, Scaler) = (side, scaling.Layout.Width, new PlaneScaler(scaling));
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

    /// <summary>A bit mask of the coefficients that are used, in zigzag order.</summary>
    public ulong Used { get; }

    /// <summary>Moves the used coefficients to the scaler and sets them to zero in the group.</summary>
    /// <param name="blocks">A block group from the current MCU row.</param>
    /// <param name="firstMcu">The index of the group's first MCU, a multiple of 8.</param>
    /// <param name="x">The block's column within its MCU.</param>
    /// <param name="y">The block's row within its MCU.</param>
    public void Dequantize(ref BlockGroup blocks, int firstMcu, int x, int y)
    {
        var source = MemoryMarshal.Cast<short, Vector128<short>>((Span<short>)blocks);
        var target = Scaler.Input[((firstMcu / BlockGroup.Mcus * _mcuWidth) + (((y * Scaler.Stride) + x) * _side))..];
        foreach (var (number, offset, step) in _used)
        {
            ref var frequency = ref source[number];
            target[offset] = Packing.ToFloats(frequency) * step;
            frequency = default;
        }
    }

    public void Dispose() => Scaler.Dispose();
}
