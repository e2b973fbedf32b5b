using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// Reads bits, most significant first, from data with the byte stuffing removed. The code is branch-free because
/// entropy-coded data is unpredictable. Copy the struct to a local variable before a loop so that it stays in
/// registers.
/// </summary>
internal struct UnstuffedBitReader
{
    /// <summary>The number of readable bytes that must follow the last data byte.</summary>
    public const int PaddingBytes = sizeof(ulong);

    private const int Width = 64;

    private ulong _buffer;
    private int _position;
    private int _count;

    /// <param name="position">The offset of the first byte to read.</param>
    public UnstuffedBitReader(int position) => _position = position;

    /// <summary>The number of bits consumed, counted from the start of the data.</summary>
    public readonly long BitPosition => (8L * _position) - _count;

    /// <summary>The next 32 bits, without consuming them.</summary>
    public readonly uint Lookahead => (uint)(_buffer >> (Width - 32));

    /// <summary>Refills the buffer to at least 56 bits.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Fill(ReadOnlySpan<byte> data)
    {
        // Any bits in the buffer beyond _count already equal the next input bits, so the OR does not change them.
        _buffer |= BinaryPrimitives.ReadUInt64BigEndian(data.Slice(_position, sizeof(ulong))) >> _count;
        _position += ((Width - 1) ^ _count) >> 3;
        _count |= Width - 8;
    }

    /// <summary>Returns the next bits without consuming them.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly int Peek(int bits) => (int)(_buffer >> (Width - bits)) & ((1 << bits) - 1);

    /// <summary>Consumes and returns buffered bits. The result is undefined for 0 bits.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Read(int bits)
    {
        var value = (int)(_buffer >> -bits);
        Skip(bits);
        return value;
    }

    /// <summary>Consumes the given number of buffered bits.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Skip(int bits)
    {
        _buffer <<= bits;
        _count -= bits;
    }
}
