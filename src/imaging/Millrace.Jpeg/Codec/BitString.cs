namespace Millrace.Jpeg.Codec;

/// <summary>Up to 31 bits to be written, the highest first.</summary>
/// <param name="Bits">As a number.</param>
/// <param name="Length">How many there are.</param>
internal readonly record struct BitString(int Bits, int Length)
{
    /// <summary>With another one behind it.</summary>
    public BitString Then(BitString next) => new((Bits << next.Length) | next.Bits, Length + next.Length);

    /// <summary>
    /// With the size's lowest bits of a number behind it, of the number less one if negative (T.81 F.1.2).
    /// </summary>
    public BitString ThenSigned(int value, int size) =>
        new((Bits << size) | ((value + (value >> 31)) & ((1 << size) - 1)), Length + size);
}
