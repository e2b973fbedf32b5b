using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// Reads bits, the highest of a byte first, from bytes without stuffing. Has no branch: a decoder's next bits are
/// nobody's guess. To be copied to the stack before a loop, so that it lives in registers.
/// </summary>
internal struct CodedBits
{
    /// <summary>Bytes that have to stand behind the last one that is needed.</summary>
    public const int PaddingBytes = sizeof(ulong);

    private const int Width = 64;

    private ulong _buffer;
    private int _position;
    private int _count;

    /// <param name="position">Of the first byte.</param>
    public CodedBits(int position) => _position = position;

    /// <summary>Bits taken, from the first byte of all on.</summary>
    public readonly long Taken => (8L * _position) - _count;

    /// <summary>The next 32 bits, not taken yet.</summary>
    public readonly uint Ahead => (uint)(_buffer >> (Width - 32));

    /// <summary>Has 56 bits ready.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Fill(ReadOnlySpan<byte> data)
    {
        // Bits past the count are the next ones already, and are laid over themselves.
        _buffer |= BinaryPrimitives.ReadUInt64BigEndian(data.Slice(_position, sizeof(ulong))) >> _count;
        _position += ((Width - 1) ^ _count) >> 3;
        _count |= Width - 8;
    }

    /// <summary>The next bits as a number.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly int Look(int bits) => (int)(_buffer >> (Width - bits));

    /// <summary>Drops bits that were looked at.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Skip(int bits)
    {
        _buffer <<= bits;
        _count -= bits;
    }
}
