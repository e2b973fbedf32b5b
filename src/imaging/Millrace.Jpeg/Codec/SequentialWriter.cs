using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace Millrace.Jpeg.Codec;

/// <summary>Writes segments, and blocks of a sequential scan with <see cref="BlockCodes"/>.</summary>
/// <param name="expectedBytes">Room to start with; it grows.</param>
/// <param name="bytesMax">Where it stops to grow.</param>
internal sealed class SequentialWriter(int expectedBytes, int bytesMax)
{
    private const int ZerosMax = 15;
    private const int Width = 64;

    /// <summary>64 numbers of 27 bits and the bits that are pending; each byte may need a zero behind it.</summary>
    private const int BlockBytesMax = ((64 * 27) + Width) / 8 * 2;

    private byte[] _bytes = new byte[Math.Min(expectedBytes, bytesMax)];
    private int _length;
    private ulong _pending;
    private int _free = Width;

    /// <summary>What was written; not to be used before <see cref="EndScan"/>.</summary>
    public byte[] ToArray() => _bytes.AsSpan(0, _length).ToArray();

    /// <summary>Appends bytes as they are; false where there is no more room.</summary>
    public bool Append(ReadOnlySpan<byte> bytes)
    {
        if (!HasRoom(bytes.Length)) return false;
        bytes.CopyTo(_bytes.AsSpan(_length));
        _length += bytes.Length;
        return true;
    }

    /// <summary>Appends a block that has nothing but its first coefficient.</summary>
    /// <returns>False where there is no code for it, or no more room.</returns>
    public bool AppendFlat(int difference, BlockCodes codes)
    {
        if (!HasBlockRoom()) return false;
        var size = Size(difference);
        if (size > BlockCodes.DcSizeMax) return false;
        Put(codes.Dc(difference, size).Then(codes.EndOfBlock));
        return true;
    }

    /// <summary>Appends a block and clears it.</summary>
    /// <param name="difference">Of its first coefficient to that of the block before.</param>
    /// <param name="coefficients">In the order of the zigzag; the first does not count.</param>
    /// <param name="nonZero">A bit for each that is not zero, at least one.</param>
    /// <param name="codes">How they are written.</param>
    /// <returns>False where there is no code for it, or no more room.</returns>
    public bool AppendBlock(int difference, Span<short> coefficients, ulong nonZero, BlockCodes codes)
    {
        if (!HasBlockRoom()) return false;
        var dcSize = Size(difference);
        if (dcSize > BlockCodes.DcSizeMax) return false;
        Put(codes.Dc(difference, dcSize));
        var before = 0;
        for (; nonZero != 0; nonZero &= nonZero - 1)
        {
            var at = BitOperations.TrailingZeroCount(nonZero);
            var zeros = at - before - 1;
            for (; zeros > ZerosMax; zeros -= ZerosMax + 1)
            {
                Put(codes.LongRun);
            }
            int value = coefficients[at];
            coefficients[at] = 0;
            var size = Size(value);
            if (size is 0 or > BlockCodes.AcSizeMax) return false;
            Put(codes.Ac(zeros, value, size));
            before = at;
        }
        if (before < Component.BlockSize - 1) Put(codes.EndOfBlock);
        return true;
    }

    /// <summary>Pads the last byte with ones.</summary>
    public bool EndScan()
    {
        if (!HasRoom(2 * sizeof(ulong))) return false;
        var padding = _free & 7;
        Put(new BitString((1 << padding) - 1, padding));
        for (; _free < Width; _free += 8)
        {
            AppendStuffed((byte)(_pending >> (Width - 8 - _free)));
        }
        return true;
    }

    /// <summary>Makes room for a block; false where there is no more.</summary>
    public bool HasBlockRoom() => _length <= _bytes.Length - BlockBytesMax || HasRoom(BlockBytesMax);

    /// <summary>Bits that a number has without its sign.</summary>
    public static int Size(int value) =>
        (Width / 2) - BitOperations.LeadingZeroCount((uint)((value ^ (value >> 31)) - (value >> 31)));

    /// <summary>Appends bits of a block that there is room for.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Put(BitString bits)
    {
        _free -= bits.Length;
        if (_free >= 0)
        {
            _pending = (_pending << bits.Length) | (uint)bits.Bits;
            return;
        }
        Flush((_pending << (bits.Length + _free)) | ((uint)bits.Bits >> -_free));
        _pending = (uint)bits.Bits;
        _free += Width;
    }

    private void Flush(ulong full)
    {
        const ulong everyLowest = 0x0101_0101_0101_0101, everyHighest = 0x8080_8080_8080_8080;
        if (((~full - everyLowest) & full & everyHighest) == 0)
        {
            BinaryPrimitives.WriteUInt64BigEndian(_bytes.AsSpan(_length), full);
            _length += sizeof(ulong);
            return;
        }
        for (var shift = Width - 8; shift >= 0; shift -= 8)
        {
            AppendStuffed((byte)(full >> shift));
        }
    }

    private void AppendStuffed(byte value)
    {
        _bytes[_length++] = value;
        if (value == 0xFF) _bytes[_length++] = 0;
    }

    private bool HasRoom(int bytes)
    {
        var needed = (long)_length + bytes;
        if (needed > bytesMax) return false;
        if (needed > _bytes.Length)
            Array.Resize(ref _bytes, (int)Math.Min(bytesMax, Math.Max(needed, 2L * _bytes.Length)));
        return true;
    }
}
