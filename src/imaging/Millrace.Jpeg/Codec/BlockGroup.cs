using System.Runtime.CompilerServices;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// The coefficients of the same block position in eight consecutive MCUs. Coefficient k (in zigzag order) of MCU m is
/// at index 8k + m, so one vector contains the same frequency of all eight blocks.
/// </summary>
[InlineArray(Length)]
internal struct BlockGroup
{
    public const int Mcus = 8;
    public const int Length = Component.BlockSize * Mcus;

    private short _first;
}
