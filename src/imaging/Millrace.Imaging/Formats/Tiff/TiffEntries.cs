namespace Millrace.Imaging.Formats.Tiff;

/// <summary>
/// Enumerates the entries of a directory in a TIFF, a BigTIFF, Exif data or a maker note, up to the first one that is
/// truncated. A directory has at most 65,535 entries.
/// </summary>
internal ref struct TiffEntries
{
    private readonly ByteReader _reader;
    private long _position;

    /// <param name="directory">The offset of the directory, which need not be valid.</param>
    public TiffEntries(ByteReader reader, long directory)
    {
        var isBig = TiffDirectory.IsBig(reader);
        _reader = reader;
        (CountBytes, EntryBytes) = isBig ? (8, 20) : (2, 12);
        Start = directory + CountBytes;
        End = Start + (EntryBytes * Math.Min(TiffEntry.ReadNumber(reader, directory, CountBytes), ushort.MaxValue));
        _position = Start - EntryBytes;
    }

    /// <summary>The size of the number of entries, with which the directory starts.</summary>
    public int CountBytes { get; }

    public int EntryBytes { get; }

    /// <summary>The offset of the first entry.</summary>
    public long Start { get; }

    /// <summary>The declared end of the entries, at which the offset of the next directory is stored.</summary>
    public long End { get; }

    /// <summary>The tag of <see cref="Current"/>, which is faster to read than the whole entry.</summary>
    public readonly ushort Tag => (ushort)TiffEntry.ReadNumber(_reader, _position, 2);

    public readonly TiffEntry Current => TiffEntry.At(_reader, _position);

    public readonly TiffEntries GetEnumerator() => this;

    public bool MoveNext()
    {
        _position += EntryBytes;
        return _position + EntryBytes <= Math.Min(End, _reader.Length);
    }
}
