using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace Millrace.Imaging.Tests.Formats;

/// <summary>Builds a byte sequence for a synthetic image header.</summary>
/// <param name="littleEndian">Whether to write numbers in little-endian order. The default is big-endian.</param>
internal sealed class ByteBuilder(bool littleEndian = false)
{
    private readonly ArrayBufferWriter<byte> _bytes = new();

    public static implicit operator byte[](ByteBuilder draft) => draft._bytes.WrittenSpan.ToArray();

    public static implicit operator ReadOnlySpan<byte>(ByteBuilder draft) => draft._bytes.WrittenSpan.ToArray();

    public int Length => _bytes.WrittenCount;

    public ByteBuilder Raw(params ReadOnlySpan<byte> bytes)
    {
        _bytes.Write(bytes);
        return this;
    }

    public ByteBuilder Text(string text) => Raw(Encoding.Latin1.GetBytes(text));

    public ByteBuilder U16(int value)
    {
        Span<byte> bytes = stackalloc byte[2];
        if (littleEndian) BinaryPrimitives.WriteUInt16LittleEndian(bytes, (ushort)value);
        else BinaryPrimitives.WriteUInt16BigEndian(bytes, (ushort)value);
        return Raw(bytes);
    }

    public ByteBuilder U32(long value)
    {
        Span<byte> bytes = stackalloc byte[4];
        if (littleEndian) BinaryPrimitives.WriteUInt32LittleEndian(bytes, (uint)value);
        else BinaryPrimitives.WriteUInt32BigEndian(bytes, (uint)value);
        return Raw(bytes);
    }

    public ByteBuilder U64(ulong value) => U32((long)(value >> 32)).U32((long)(value & uint.MaxValue));

    public ByteBuilder Repeat(int times, params ReadOnlySpan<byte> bytes)
    {
        for (var i = 0; i < times; i++) Raw(bytes);
        return this;
    }
}
