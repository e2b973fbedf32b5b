namespace Millrace.Jpeg.Codec;

/// <summary>A sequence of up to 31 bits that is written most significant bit first.</summary>
/// <param name="Bits">The bits, right-aligned.</param>
/// <param name="Length">The number of bits.</param>
internal readonly record struct BitString(int Bits, int Length)
{
    /// <summary>Returns the concatenation of this bit string and another.</summary>
    public BitString Append(BitString next) => new((Bits << next.Length) | next.Bits, Length + next.Length);

    /// <summary>
    /// Appends the low <paramref name="size"/> bits of a value, or of the value minus one if it is negative (T.81
    /// F.1.2).
    /// </summary>
    public BitString AppendSigned(int value, int size) =>
        new((Bits << size) | ((value + (value >> 31)) & ((1 << size) - 1)), Length + size);
}
