namespace Millrace.Imaging.Formats.Heif;

/// <summary>The data of the items of a HEIC or AVIF file, from its iloc box (ISO/IEC 14496-12, 8.11.3).</summary>
internal sealed class HeifLocations
{
    private readonly Dictionary<uint, ReadOnlyMemory<byte>> _items = [];

    /// <summary>Returns null unless every item is one extent in the file or in its idat box.</summary>
    public static HeifLocations? Read(byte[] bytes)
    {
        var box = HeifItems.FindBox(bytes, "iloc"u8);
        if (box is not [<= 2 and var version, _, _, _, _, _, ..]) return null;
        var embedded = HeifItems.FindBox(bytes, "idat"u8);
        ReadOnlyMemory<byte>[] sources = [bytes, embedded.ToArray()];
        var fields = new FieldReader(box[6..]);
        var idBytes = version < 2 ? 2 : 4;
        var locations = new HeifLocations();
        for (var count = fields.Read(idBytes); count > 0; count--)
        {
            var id = (uint)fields.Read(idBytes);
            if (ReadExtent(ref fields, box, sources) is not { } data || !locations._items.TryAdd(id, data)) return null;
        }
        return fields.IsTruncated ? null : locations;
    }

    public ReadOnlyMemory<byte>? Find(uint id) =>
        _items.TryGetValue(id, out var data) ? data : default(ReadOnlyMemory<byte>?);

    // The fifth and sixth byte of the box hold the sizes of the offset, length, base offset and index fields.
    private static ReadOnlyMemory<byte>? ReadExtent(
        ref FieldReader fields, ReadOnlySpan<byte> box, ReadOnlyMemory<byte>[] sources)
    {
        var (methodBytes, indexBytes) = box[0] == 0 ? (0, 0) : (2, box[5] & 15);
        var (method, reference) = (fields.Read(methodBytes), fields.Read(2));
        var (start, extents) = (fields.Read(box[5] >> 4), fields.Read(2));
        _ = fields.Read(indexBytes);
        start += fields.Read(box[4] >> 4);
        var length = fields.Read(box[4] & 15);
        if (fields.IsTruncated || method >= sources.Length || (reference, extents) != (0, 1)) return null;
        if (length == 0 || start + length > sources[method].Length) return null;
        return sources[method].Slice((int)start, (int)length);
    }

    private ref struct FieldReader(ReadOnlySpan<byte> bytes)
    {
        private ReadOnlySpan<byte> _rest = bytes;

        public bool IsTruncated { get; private set; }

        /// <summary>Reads a big-endian integer, and limits it to 32 bits.</summary>
        public long Read(int size)
        {
            IsTruncated |= size > _rest.Length;
            if (IsTruncated) return 0;
            var value = 0L;
            foreach (var part in _rest[..size]) value = Math.Min((value << 8) | part, uint.MaxValue);
            _rest = _rest[size..];
            return value;
        }
    }
}
