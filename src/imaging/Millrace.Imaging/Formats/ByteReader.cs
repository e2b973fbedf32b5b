using System.Buffers.Binary;

namespace Millrace.Imaging.Formats;

/// <summary>
/// Reads integers at arbitrary offsets of a byte span. Out-of-range reads return false instead of throwing.
/// </summary>
/// <param name="littleEndian">Whether integers are little-endian. The default is big-endian.</param>
public readonly ref struct ByteReader(ReadOnlySpan<byte> bytes, bool littleEndian = false)
{
    private readonly ReadOnlySpan<byte> _bytes = bytes;
    private readonly bool _littleEndian = littleEndian;

    public int Length => _bytes.Length;

    /// <summary>
    /// Returns the bytes starting at <paramref name="offset"/>, or an empty span if the offset is out of range.
    /// </summary>
    public ReadOnlySpan<byte> From(long offset) => offset < 0 || offset >= Length ? [] : _bytes[(int)offset..];

    /// <summary>Returns up to <paramref name="length"/> bytes starting at <paramref name="offset"/>.</summary>
    public ReadOnlySpan<byte> Slice(long offset, long length)
    {
        var rest = From(offset);
        return length < 0 ? [] : rest[..(int)Math.Min(rest.Length, length)];
    }

    /// <summary>Returns whether the expected bytes appear at the given offset.</summary>
    public bool MatchesAt(long offset, ReadOnlySpan<byte> expected) => From(offset).StartsWith(expected);

    public bool TryByte(long offset, out byte value)
    {
        var rest = From(offset);
        value = rest.IsEmpty ? (byte)0 : rest[0];
        return !rest.IsEmpty;
    }

    public bool TryUInt16(long offset, out ushort value) => _littleEndian
        ? BinaryPrimitives.TryReadUInt16LittleEndian(From(offset), out value)
        : BinaryPrimitives.TryReadUInt16BigEndian(From(offset), out value);

    public bool TryUInt32(long offset, out uint value) => _littleEndian
        ? BinaryPrimitives.TryReadUInt32LittleEndian(From(offset), out value)
        : BinaryPrimitives.TryReadUInt32BigEndian(From(offset), out value);

    public bool TryUInt64(long offset, out ulong value) => _littleEndian
        ? BinaryPrimitives.TryReadUInt64LittleEndian(From(offset), out value)
        : BinaryPrimitives.TryReadUInt64BigEndian(From(offset), out value);
}
