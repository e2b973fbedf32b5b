using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// Reads the bits of a scan, most significant first. The struct must have at most four fields and its address must not
/// be passed to a call, so that the JIT can keep a local copy in registers.
/// </summary>
internal struct ScanBitReader
{
    /// <summary>The number of bits that <see cref="Fill"/> guarantees, unless the scan ends first.</summary>
    private const int Ready = 32;

    private const int Width = 64;
    private const ulong EveryLowest = 0x0101_0101_0101_0101;
    private const ulong EveryHighest = 0x8080_8080_8080_8080;

    private ulong _buffer;
    private int _position;

    /// <summary>The number of buffered bits. Negative after reading past the end of the scan.</summary>
    public int Count { readonly get; private set; }

    /// <summary>The next 16 bits, without consuming them. Bits past the end are zero.</summary>
    public readonly int Lookahead => (int)(_buffer >> (Width - 16));

    /// <summary>Returns whether all data was consumed, except for the padding in the last byte.</summary>
    /// <param name="length">The length of the scan in bytes.</param>
    /// <param name="strayMax">The number of unused trailing bytes to tolerate.</param>
    public readonly bool IsAtEnd(int length, int strayMax = 0) =>
        Count >= 0 && length - _position + (Count / 8) <= strayMax;

    /// <summary>Returns the number of bytes, including stuffed zeros, from which bits have been consumed.</summary>
    public readonly int CountUsedBytes(ReadOnlySpan<byte> data)
    {
        var end = _position;
        for (var buffered = Count / 8; buffered > 0; buffered--) end -= data[..end] is [.., 0xFF, 0] ? 2 : 1;
        return end;
    }

    /// <summary>Refills the buffer to at least 32 bits, or with all remaining data.</summary>
    /// <param name="data">The entropy-coded data, including stuffed zeros.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Fill(ReadOnlySpan<byte> data)
    {
        if (Count >= Ready) return;
        if (_position <= data.Length - sizeof(ulong))
        {
            var next = BinaryPrimitives.ReadUInt64BigEndian(data[_position..]);
            if (((~next - EveryLowest) & next & EveryHighest) == 0)
            {
                // Fast path when no byte is 0xFF. Any bits in the buffer beyond Count already equal the next input
                // bits, so the OR does not change them.
                _buffer |= next >> Count;
                _position += (Width - 1 - Count) >> 3;
                Count |= Width - 8;
                return;
            }
        }
        this = FillBytewise(this, data);
    }

    /// <summary>Consumes the given number of buffered bits.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Skip(int bits)
    {
        _buffer <<= bits;
        Count -= bits;
    }

    /// <summary>Consumes up to 63 bits, refilling the buffer if necessary.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Discard(int bits, ReadOnlySpan<byte> data)
    {
        while (bits > Count && bits > 0)
        {
            Fill(data);
            Skip(1);
            bits--;
        }
        Skip(bits);
    }

    /// <summary>Reads an unsigned value of 0 to 16 bits.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int ReadBits(int bits)
    {
        var value = (int)(_buffer >> 1 >> (Width - 1 - bits));
        Skip(bits);
        return value;
    }

    /// <summary>Reads a signed value of 0 to 15 bits, using the EXTEND procedure of T.81 F.2.2.1.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int ReadSigned(int bits)
    {
        // The top bit is set for positive values. Avoid branching on it because it is unpredictable.
        var value = ReadBits(bits);
        var isNegative = (value >> (bits - 1)) - 1;
        return value + (isNegative & (1 - (1 << bits)));
    }

    private static ScanBitReader FillBytewise(ScanBitReader bits, ReadOnlySpan<byte> data)
    {
        while (bits.Count <= Width - 8 && bits._position < data.Length)
        {
            var next = data[bits._position++];
            if (next == 0xFF) bits._position++;
            bits._buffer |= (ulong)next << (Width - 8 - bits.Count);
            bits.Count += 8;
        }
        return bits;
    }
}
