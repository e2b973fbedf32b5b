using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// Reads the bits of one scan, the highest of a byte first. Four fields or fewer and no call that takes its address, so
/// that a copy of it on the stack lives in registers.
/// </summary>
internal struct ScanBits
{
    /// <summary>What <see cref="Fill"/> makes sure of, where the scan has as many.</summary>
    private const int Ready = 32;

    private const int Width = 64;
    private const ulong EveryLowest = 0x0101_0101_0101_0101;
    private const ulong EveryHighest = 0x8080_8080_8080_8080;

    private ulong _buffer;
    private int _position;

    /// <summary>Bits at hand; negative once more were taken than the scan has.</summary>
    public int Count { readonly get; private set; }

    /// <summary>The next 16 bits, not taken yet; zeros past the end.</summary>
    public readonly int Ahead => (int)(_buffer >> (Width - 16));

    /// <summary>Whether all was taken but the padding of the last byte.</summary>
    /// <param name="length">Of the scan in bytes.</param>
    /// <param name="strayMax">Bytes behind it that may belong to nothing.</param>
    public readonly bool IsUsedUp(int length, int strayMax = 0) =>
        Count >= 0 && length - _position + (Count / 8) <= strayMax;

    /// <summary>Has 32 bits ready, or what is left.</summary>
    /// <param name="data">The scan; each 0xFF in it has its stuffed zero behind it.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Fill(ReadOnlySpan<byte> data)
    {
        if (Count >= Ready) return;
        if (_position <= data.Length - sizeof(ulong))
        {
            var next = BinaryPrimitives.ReadUInt64BigEndian(data[_position..]);
            if (((~next - EveryLowest) & next & EveryHighest) == 0)
            {
                // No 0xFF among them. Bits past the count are the next ones already, and are laid over themselves.
                _buffer |= next >> Count;
                _position += (Width - 1 - Count) >> 3;
                Count |= Width - 8;
                return;
            }
        }
        this = Filled(this, data);
    }

    /// <summary>Drops bits that were looked at.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Skip(int bits)
    {
        _buffer <<= bits;
        Count -= bits;
    }

    /// <summary>Drops up to 63 bits, whether or not they are ready.</summary>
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

    /// <summary>Takes 0 to 16 bits as a number.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Take(int bits)
    {
        var value = (int)(_buffer >> 1 >> (Width - 1 - bits));
        Skip(bits);
        return value;
    }

    /// <summary>Takes 0 to 15 bits as a number with a sign, as T.81 F.2.2.1 extends it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int TakeSigned(int bits)
    {
        // Without a branch on its highest bit, which nobody could foretell: set in numbers that stand for themselves.
        var value = Take(bits);
        var isNegative = (value >> (bits - 1)) - 1;
        return value + (isNegative & (1 - (1 << bits)));
    }

    private static ScanBits Filled(ScanBits bits, ReadOnlySpan<byte> data)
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
