using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace Millrace.Webp;

/// <summary>The binary arithmetic encoder of VP8 (RFC 6386, section 7).</summary>
internal sealed class BoolEncoder(int capacity)
{
    private const int Even = 128;
    private const int WordBits = 32;

    // With the range stored at this bit, the leading zeros of its product are the shift that normalizes it.
    private const int RangeShift = 24;

    private byte[] _bytes = new byte[capacity + sizeof(uint)];
    private int _length;

    // The low end of the interval has 8 + _pending significant bits, and a carry above them.
    private ulong _low;
    private ulong _range = 255UL << RangeShift;
    private int _pending;

    /// <summary>Returns the cost of a bit in bits.</summary>
    public static double GetCost(bool bit, int probability) =>
        8 - Math.Log2(Math.Max(1, bit ? 256 - probability : probability));

    /// <summary>Writes a bit and returns it.</summary>
    public bool Write(bool bit, int probability = Even)
    {
        Encode(bit ? 1u : 0u, (uint)probability, ref _low, ref _range, ref _pending);
        if (_pending >= WordBits) (_low, _pending) = (Flush(_low, _pending), _pending - WordBits);
        return bit;
    }

    /// <summary>Writes an unsigned integer, most significant bit first.</summary>
    public void WriteInteger(int value, int bits)
    {
        while (bits-- > 0) Write(((value >> bits) & 1) != 0);
    }

    /// <summary>Writes a flag and, unless the value is 0, its magnitude and sign.</summary>
    public void WriteOptionalSigned(int value, int bits)
    {
        if (!Write(value != 0)) return;
        WriteInteger(Math.Abs(value), bits);
        Write(value < 0);
    }

    /// <summary>Writes recorded decisions, each of which is twice the index of its probability plus its bit.</summary>
    public void Write(ReadOnlySpan<ushort> decisions, ReadOnlySpan<byte> probabilities)
    {
        var (low, range, pending) = (_low, _range, _pending);
        foreach (var decision in decisions)
        {
            Encode(decision & 1u, probabilities[decision >> 1], ref low, ref range, ref pending);
            if (pending >= WordBits) (low, pending) = (Flush(low, pending), pending - WordBits);
        }
        (_low, _range, _pending) = (low, range, pending);
    }

    /// <summary>Ends the partition and returns its bytes.</summary>
    public ReadOnlySpan<byte> Finish()
    {
        // Decoders read up to two bytes ahead of the last decision.
        var bits = _pending + 8 + 16;
        var end = _length + ((bits + 7) / 8);
        WriteInteger(0, 2 * WordBits);
        return _bytes.AsSpan(0, Math.Min(end, _length));
    }

    // The bits are unpredictable, so this code has no branches. Each decision waits for the range of the previous one,
    // so the new range is a single product: 1 + (range - 1) × probability / 256 for a 0, and the rest for a 1.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Encode(uint bit, uint probability, ref ulong low, ref ulong range, ref int pending)
    {
        var mask = 0 - bit;
        var share = (probability ^ (mask & 0xFF)) + bit;
        var product = (range * share) + ((256 - bit - share) << RangeShift);
        var (next, zeros) = (product >> WordBits, BitOperations.LeadingZeroCount(product));
        low = (low + (((range >> RangeShift) - next) & mask)) << (zeros - RangeShift);
        range = next << zeros;
        pending += zeros - RangeShift;
    }

    // Writes the highest 32 bits of the low end, and returns the rest.
    private ulong Flush(ulong low, int pending)
    {
        var rest = pending + 8 - WordBits;
        var word = low >> rest;
        if (word > uint.MaxValue)
        {
            var at = _length - 1;
            while (++_bytes[at] == 0) at--;
        }
        if (_length + sizeof(uint) > _bytes.Length) Array.Resize(ref _bytes, 2 * _bytes.Length);
        BinaryPrimitives.WriteUInt32BigEndian(_bytes.AsSpan(_length), (uint)word);
        _length += sizeof(uint);
        return low & ((1UL << rest) - 1);
    }
}
