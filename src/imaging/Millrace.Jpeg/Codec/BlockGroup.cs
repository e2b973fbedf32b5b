using System.Runtime.CompilerServices;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// The coefficients of the same block of eight MCUs that follow one another. Coefficient k (zigzag order) of MCU m
/// stands at 8 k + m, so one vector holds one frequency of all eight.
/// </summary>
[InlineArray(Length)]
internal struct BlockGroup
{
    public const int Mcus = 8;
    public const int Length = Component.BlockSize * Mcus;

    private short _first;
}
