using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace Millrace.Webp;

/// <summary>The 16 quantized coefficients of a block, in zigzag order.</summary>
[InlineArray(2)]
internal struct Levels
{
    private Vector128<short> _first;

    /// <summary>A bit for each coefficient that is not 0.</summary>
    public readonly uint NonZero
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => 0xFFFF ^ Vector128.Equals(Vector128.NarrowWithSaturation(this[0], this[1]), default)
            .ExtractMostSignificantBits();
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Set(in Square levels)
    {
        var top = Vector128.NarrowWithSaturation(levels.A, levels.B);
        var bottom = Vector128.NarrowWithSaturation(levels.C, levels.D);
        this[0] = Vector128.Shuffle(top, Vector128.Create(0, 1, 4, -1, 5, 2, 3, 6))
            | Vector128.Shuffle(bottom, Vector128.Create(-1, -1, -1, 0, -1, -1, -1, -1));
        this[1] = Vector128.Shuffle(bottom, Vector128.Create(1, 4, 5, 2, -1, 3, 6, 7))
            | Vector128.Shuffle(top, Vector128.Create(-1, -1, -1, -1, 7, -1, -1, -1));
    }

    /// <summary>Estimates the encoded size in quarters of a bit.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly int EstimateCost()
    {
        var (nonZero, most) = (NonZero, Vector128.Create((short)6));
        var magnitude = Vector128.Sum(
            Vector128.Min(Vector128.Abs(this[0]), most) + Vector128.Min(Vector128.Abs(this[1]), most));
        var length = 32 - BitOperations.LeadingZeroCount(nonZero);
        return (10 * BitOperations.PopCount(nonZero)) + (5 * magnitude) + (3 * length);
    }
}
