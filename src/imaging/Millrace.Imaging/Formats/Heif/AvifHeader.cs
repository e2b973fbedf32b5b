namespace Millrace.Imaging.Formats.Heif;

/// <summary>
/// Reads the dimensions (ispe box) of the primary item of an AVIF. For a grid, these cover the whole grid. The parser
/// follows a fixed path (meta, iprp, ipco and ipma) without recursion and reads at most <see cref="BoxesCap"/> boxes
/// per level.
/// </summary>
/// <remarks>
/// libvips reads only the primary still image, so an image sequence (brand avis) without one is unsupported. If the
/// primary item has no dimensions, the largest dimensions in the file are used. Understating the dimensions does not
/// bypass the limits, because libvips 8.18 configures libheif to reject a larger image.
/// </remarks>
internal static class AvifHeader
{
    private const int BoxesCap = 1024;
    private const int BrandsCap = 64;

    /// <summary>
    /// Returns whether the file type box lists avif or avis as its major brand or a compatible brand.
    /// </summary>
    public static bool Matches(ReadOnlySpan<byte> bytes) => HasBrand(bytes, "avifavis"u8);

    /// <summary>Returns whether the file type box lists any of the given concatenated four-character brands.</summary>
    public static bool HasBrand(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> brands)
    {
        if (!new ByteReader(bytes).MatchesAt(4, "ftyp"u8)) return false;
        var body = new BoxReader(bytes, 1).TryReadNext(out var box) ? box.Body : [];
        for (var i = 0; i < BrandsCap && (i * 4) + 4 <= body.Length; i++)
        {
            var brand = body.Slice(i * 4, 4);
            // The second field is the minor version, not a brand.
            if (i != 1 && brands.IndexOf(brand) is >= 0 and var at && at % 4 == 0) return true;
        }
        return false;
    }

    /// <summary>Reads the dimensions of the primary item.</summary>
    /// <param name="format">AVIF, or another format that uses the same container.</param>
    public static Result<ImageHeader, ProbeError> Read(ReadOnlySpan<byte> bytes, ImageFormat format = ImageFormat.Avif)
    {
        if (!TryFind(bytes, "meta"u8, out var meta) || meta.Length < 4)
        {
            return TryFind(bytes, "moov"u8, out _)
                ? ProbeError.Unsupported($"An image sequence ({format.Title()}) without a still image")
                : ProbeError.Truncated(format);
        }
        var items = meta[4..];
        if (!TryFind(items, "iprp"u8, out var properties) || !TryFind(properties, "ipco"u8, out var all))
            return ProbeError.Truncated(format);
        var sides = ReadDimensions(all, FindPrimaryAssociations(bytes));
        return sides is { Width: 0, Height: 0 }
            ? ProbeError.Damaged($"The {format.Title()} header does not specify a width and height.")
            : ImageHeader.Create(
                format, sides.Width, sides.Height, format == ImageFormat.Avif ? AvifTrack.CountFrames(bytes) : 1);
    }

    /// <summary>
    /// Reads the color encoding that the primary image declares with ITU-T H.273 code points. Returns null if the
    /// encoding is sRGB, unspecified, or defined by an ICC profile.
    /// </summary>
    public static ColorDescription? ReadColor(ReadOnlySpan<byte> bytes) =>
        ReadColorBoxes(bytes) is ({ } color, false)
            ? ColorDescription.FromCodePoints(color.Primaries, color.Transfer)
            : null;

    /// <summary>Reads the code points of the primary image, which can accompany an ICC profile.</summary>
    public static CodePoints? ReadCodePoints(ReadOnlySpan<byte> bytes) => ReadColorBoxes(bytes).Color;

    /// <summary>Applies the crop (clap box) and rotation (irot box) of the primary item, as the decoder does.</summary>
    public static ImageShape ApplyTransformations(ReadOnlySpan<byte> bytes, ImageShape shape)
    {
        TryFind(HeifItems.FindBox(bytes, "iprp"u8), "ipco"u8, out var all);
        var associations = FindPrimaryAssociations(bytes);
        var walk = new BoxReader(all, BoxesCap);
        var isTurned = false;
        for (var index = 1; walk.TryReadNext(out var box); index++)
        {
            if (!associations.Contains(index)) continue;
            if (box.Is("irot"u8) && box.Body is [var quarters, ..]) isTurned = quarters % 2 == 1;
            if (box.Is("clap"u8))
                shape = new(ReadAperture(box.Body, 0, shape.Width), ReadAperture(box.Body, 8, shape.Height));
        }
        return isTurned ? new(shape.Height, shape.Width) : shape;
    }

    // Each side of the crop area is stored as a fraction.
    private static int ReadAperture(ReadOnlySpan<byte> body, int offset, int stored)
    {
        var reader = new ByteReader(body);
        return reader.TryUInt32(offset, out var numerator) && reader.TryUInt32(offset + 4, out var denominator)
            && denominator > 0
            ? (int)Math.Clamp(Math.Round((double)numerator / denominator), 1, stored)
            : stored;
    }

    private static (CodePoints? Color, bool HasProfile) ReadColorBoxes(ReadOnlySpan<byte> bytes)
    {
        TryFind(HeifItems.FindBox(bytes, "iprp"u8), "ipco"u8, out var all);
        var associations = FindPrimaryAssociations(bytes);
        var walk = new BoxReader(all, BoxesCap);
        (CodePoints? Color, bool HasProfile) found = default;
        for (var index = 1; walk.TryReadNext(out var box); index++)
        {
            if (!box.Is("colr"u8) || !associations.Contains(index)) continue;
            if (box.Body.StartsWith("nclx"u8)) found.Color = CodePoints.Read(box.Body) ?? found.Color;
            else found.HasProfile = true;
        }

        return found;
    }

    /// <summary>
    /// Returns the largest dimensions in the item's own properties. If the item declares no dimensions, returns the
    /// largest dimensions in the file.
    /// </summary>
    private static (uint Width, uint Height) ReadDimensions(ReadOnlySpan<byte> properties, Associations associations)
    {
        (uint Width, uint Height) own = default, any = default;
        var walk = new BoxReader(properties, BoxesCap);
        for (var index = 1; walk.TryReadNext(out var box); index++)
        {
            if (!box.Is("ispe"u8)) continue;
            var reader = new ByteReader(box.Body);
            if (!reader.TryUInt32(4, out var width) || !reader.TryUInt32(8, out var height)) continue;
            any = Larger(any, (width, height));
            if (associations.Contains(index)) own = Larger(own, (width, height));
        }
        return own == default ? any : own;
    }

    private static (uint Width, uint Height) Larger((uint Width, uint Height) a, (uint Width, uint Height) b) =>
        (ulong)a.Width * a.Height >= (ulong)b.Width * b.Height && a != default ? a : b;

    /// <summary>Finds the properties of the primary item in a file.</summary>
    public static Associations FindPrimaryAssociations(ReadOnlySpan<byte> bytes)
    {
        if (HeifItems.ReadPrimaryId(bytes) is not { } primary) return default;
        var walk = new BoxReader(HeifItems.FindBox(bytes, "iprp"u8), BoxesCap);
        while (walk.TryReadNext(out var box))
        {
            if (box.Is("ipma"u8) && Associations.TryFind(box.Body, primary, out var found)) return found;
        }
        return default;
    }

    /// <summary>Reads an item ID, which has two bytes in version 0 of a box and four bytes in later versions.</summary>
    public static bool TryReadItemId(ReadOnlySpan<byte> body, long offset, out uint id)
    {
        var reader = new ByteReader(body);
        if (reader.TryByte(0, out var version) && version > 0) return reader.TryUInt32(offset, out id);
        var found = reader.TryUInt16(offset, out var small);
        id = small;
        return found;
    }

    /// <summary>Finds the first box of a type at one level.</summary>
    public static bool TryFind(ReadOnlySpan<byte> boxes, scoped ReadOnlySpan<byte> kind, out ReadOnlySpan<byte> body)
    {
        var walk = new BoxReader(boxes, BoxesCap);
        while (walk.TryReadNext(out var box))
        {
            if (!box.Is(kind)) continue;
            body = box.Body;
            return true;
        }
        body = [];
        return false;
    }

    /// <summary>The property indices of one item, as stored in an ipma box.</summary>
    /// <param name="size">The number of bytes per index: 1 or 2.</param>
    public readonly ref struct Associations(ReadOnlySpan<byte> numbers, int size)
    {
        private const int FirstEntryAt = 8;
        private const byte IndexMask = 0x7F;

        private readonly ReadOnlySpan<byte> _numbers = numbers;
        private readonly int _size = size;

        private int Count => _numbers.IsEmpty ? 0 : _numbers.Length / _size;

        /// <summary>Returns whether the item has the property with the given one-based index.</summary>
        public bool Contains(int index) => IndexOf(index) >= 0;

        /// <summary>
        /// Returns the position of a property among the item's properties, or -1. The top bit of each entry is a flag
        /// and is ignored.
        /// </summary>
        public int IndexOf(int index)
        {
            for (var i = 0; i < Count; i++)
            {
                if (ReadIndex(i) == index) return i;
            }
            return -1;
        }

        /// <summary>Finds the first entry of an item in the body of an ipma box.</summary>
        public static bool TryFind(ReadOnlySpan<byte> body, uint item, out Associations found)
        {
            long position = FirstEntryAt;
            while (TryReadEntry(body, ref position, out var id, out found))
            {
                if (id == item) return true;
            }
            return false;
        }

        /// <summary>Clears the essential flag of some properties for all items in the body of an ipma box.</summary>
        public static void MakeOptional(Span<byte> body, IReadOnlySet<int> indices)
        {
            long position = FirstEntryAt;
            while (TryReadEntry(body, ref position, out _, out var entry))
            {
                body.Overlaps(entry._numbers, out var start);
                for (var i = 0; i < entry.Count; i++)
                {
                    if (indices.Contains(entry.ReadIndex(i))) body[start + (i * entry._size)] &= IndexMask;
                }
            }
        }

        private static bool TryReadEntry(
            ReadOnlySpan<byte> body, scoped ref long position, out uint id, out Associations entry)
        {
            var reader = new ByteReader(body);
            var (idSize, size) = body is [var version, _, _, var flags, ..]
                ? (version == 0 ? 2 : 4, 1 + (flags & 1)) : (2, 1);
            entry = default;
            if (!TryReadItemId(body, position, out id) || !reader.TryByte(position + idSize, out var count))
                return false;
            entry = new(reader.Slice(position + idSize + 1, count * size), size);
            position += idSize + 1 + (count * size);
            return true;
        }

        private int ReadIndex(int position)
        {
            var high = _numbers[position * _size] & IndexMask;
            return _size == 2 ? (high << 8) | _numbers[(position * _size) + 1] : high;
        }
    }
}
