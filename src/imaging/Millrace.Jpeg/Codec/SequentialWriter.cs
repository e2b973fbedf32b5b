using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// Writes marker segments and the blocks of a sequential scan, using <see cref="StandardHuffmanCodes"/>.
/// </summary>
/// <param name="expectedBytes">The initial buffer capacity.</param>
/// <param name="bytesMax">The maximum output size in bytes.</param>
internal sealed class SequentialWriter(int expectedBytes, int bytesMax)
{
    private const int ZerosMax = 15;
    private const int Width = 64;

    /// <summary>
    /// The worst-case size of a block: 64 coefficients of 27 bits plus the pending bits, doubled for byte stuffing.
    /// </summary>
    private const int BlockBytesMax = ((64 * 27) + Width) / 8 * 2;

    private byte[] _bytes = new byte[Math.Min(expectedBytes, bytesMax)];
    private int _length;
    private ulong _pending;
    private int _free = Width;

    /// <summary>Returns the output. Call <see cref="EndScan"/> first.</summary>
    public byte[] ToArray() => _bytes.AsSpan(0, _length).ToArray();

    /// <summary>Appends raw bytes. Returns false if the size limit is reached.</summary>
    public bool Append(ReadOnlySpan<byte> bytes)
    {
        if (!TryReserve(bytes.Length)) return false;
        bytes.CopyTo(_bytes.AsSpan(_length));
        _length += bytes.Length;
        return true;
    }

    /// <summary>Appends a block that has only a DC coefficient.</summary>
    /// <returns>False if the value is out of range or the size limit is reached.</returns>
    public bool AppendDcOnly(int difference, StandardHuffmanCodes codes)
    {
        if (!TryReserveBlock()) return false;
        var size = GetCategory(difference);
        if (size > StandardHuffmanCodes.DcSizeMax) return false;
        WriteBits(codes.EncodeDc(difference, size).Append(codes.EndOfBlock));
        return true;
    }

    /// <summary>Appends a block and clears its coefficients.</summary>
    /// <param name="difference">The difference from the DC coefficient of the previous block.</param>
    /// <param name="coefficients">The coefficients in zigzag order. The DC coefficient is ignored.</param>
    /// <param name="nonZero">A bit mask of the nonzero AC coefficients. At least one bit must be set.</param>
    /// <returns>False if a value is out of range or the size limit is reached.</returns>
    public bool AppendBlock(int difference, Span<short> coefficients, ulong nonZero, StandardHuffmanCodes codes)
    {
        if (!TryReserveBlock()) return false;
        var dcSize = GetCategory(difference);
        if (dcSize > StandardHuffmanCodes.DcSizeMax) return false;
        WriteBits(codes.EncodeDc(difference, dcSize));
        var before = 0;
        for (; nonZero != 0; nonZero &= nonZero - 1)
        {
            var at = BitOperations.TrailingZeroCount(nonZero);
            var zeros = at - before - 1;
            for (; zeros > ZerosMax; zeros -= ZerosMax + 1)
            {
                WriteBits(codes.ZeroRun);
            }
            int value = coefficients[at];
            coefficients[at] = 0;
            var size = GetCategory(value);
            if (size is 0 or > StandardHuffmanCodes.AcSizeMax) return false;
            WriteBits(codes.EncodeAc(zeros, value, size));
            before = at;
        }
        if (before < Component.BlockSize - 1) WriteBits(codes.EndOfBlock);
        return true;
    }

    /// <summary>Pads the last byte with 1 bits and flushes the pending bits.</summary>
    public bool EndScan()
    {
        if (!TryReserve(2 * sizeof(ulong))) return false;
        var padding = _free & 7;
        WriteBits(new BitString((1 << padding) - 1, padding));
        for (; _free < Width; _free += 8)
        {
            AppendStuffed((byte)(_pending >> (Width - 8 - _free)));
        }
        return true;
    }

    /// <summary>Returns the magnitude category of a value, which is the bit length of its absolute value.</summary>
    public static int GetCategory(int value) =>
        (Width / 2) - BitOperations.LeadingZeroCount((uint)((value ^ (value >> 31)) - (value >> 31)));

    private bool TryReserveBlock() => _length <= _bytes.Length - BlockBytesMax || TryReserve(BlockBytesMax);

    // The caller must first ensure capacity.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void WriteBits(BitString bits)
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

    private bool TryReserve(int bytes)
    {
        var needed = (long)_length + bytes;
        if (needed > bytesMax) return false;
        if (needed > _bytes.Length)
            Array.Resize(ref _bytes, (int)Math.Min(bytesMax, Math.Max(needed, 2L * _bytes.Length)));
        return true;
    }
}
