namespace Millrace.Imaging.Formats;

/// <summary>Enumerates the boxes at one level of an ISO base media file (ISO/IEC 14496-12, 4.2).</summary>
/// <param name="bytes">A whole file, or the body of a box.</param>
/// <param name="boxesMax">The maximum number of boxes to read.</param>
internal ref struct BoxReader(ReadOnlySpan<byte> bytes, int boxesMax)
{
    private readonly ByteReader _reader = new(bytes);
    private int _left = boxesMax;
    private long _position;

    /// <summary>The declared end of the last box that was read. Beyond the data if that box is truncated.</summary>
    public readonly long Position => _position;

    /// <summary>
    /// Reads the next box. Returns false at the end of the data, at the box limit, or if a box is smaller than its own
    /// header.
    /// </summary>
    public bool TryReadNext(out Box box)
    {
        box = default;
        if (_left-- <= 0 || !_reader.TryUInt32(_position, out var size32)) return false;
        var kind = _reader.Slice(_position + 4, 4);
        if (kind.Length < 4 || !TryReadSize(size32, out var headerSize, out var size)) return false;
        box = new(kind, _reader.Slice(_position + headerSize, size - headerSize));
        _position += size;
        return true;
    }

    /// <summary>
    /// Reads the box size. A size of 0 means that the box extends to the end of the data, and 1 means that a 64-bit
    /// size follows the box type.
    /// </summary>
    private readonly bool TryReadSize(uint size32, out int headerSize, out long size)
    {
        headerSize = size32 == 1 ? 16 : 8;
        size = size32 == 0 ? _reader.Length - _position : size32;
        if (size32 == 1)
        {
            if (!_reader.TryUInt64(_position + 8, out var size64)) return false;
            size = (long)Math.Min(size64, int.MaxValue);
        }
        return size >= headerSize;
    }

    /// <summary>A box with its four-character type and its body.</summary>
    public readonly ref struct Box(ReadOnlySpan<byte> kind, ReadOnlySpan<byte> body)
    {
        /// <summary>The four-character type.</summary>
        public ReadOnlySpan<byte> Kind { get; } = kind;

        /// <summary>The bytes after the box header. Shorter than declared if the data is truncated.</summary>
        public ReadOnlySpan<byte> Body { get; } = body;

        /// <summary>Returns whether the box has the given type.</summary>
        public bool Is(ReadOnlySpan<byte> kind) => Kind.SequenceEqual(kind);
    }
}
