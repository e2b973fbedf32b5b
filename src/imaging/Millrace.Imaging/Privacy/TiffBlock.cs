using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Tiff;

namespace Millrace.Imaging.Privacy;

/// <summary>Gives out the parts of Exif data, TIFF and BigTIFF for changes. No offset or length is trusted.</summary>
/// <param name="tiff">The data from a TIFF header to the end of its block.</param>
/// <param name="budget">The number of bytes that may still be visited. It ends cycles and overlapping values.</param>
internal ref struct TiffBlock(Span<byte> tiff, long budget)
{
    private readonly Span<byte> _tiff = tiff;

    public ByteReader Reader { get; } = TiffDirectory.Open(tiff);

    public long Budget { get; private set; } = budget;

    /// <summary>The size of an offset, which is also the position of the offset of the first directory.</summary>
    public readonly int OffsetBytes => TiffDirectory.GetFieldBytes(Reader);

    /// <summary>Charges a directory to the budget. Returns false if it is invalid or the budget is used up.</summary>
    public bool TryOpen(long directory)
    {
        var entries = new TiffEntries(Reader, directory);
        var startsWithEntry = directory > 0 && entries.MoveNext() && entries.Current.Size > 0;
        return startsWithEntry && !Take(entries.Start, entries.End - entries.Start).IsEmpty;
    }

    public Span<byte> TakeValue(TiffEntry entry) => Take(entry.Start, entry.Length);

    /// <summary>Returns a range and charges it to the budget, or an empty span if it exceeds either.</summary>
    public Span<byte> Take(long start, long length)
    {
        var range = _tiff.Within(start, length <= Budget ? length : 0);
        Budget -= range.Length;
        return range;
    }

    public readonly Span<byte> Within(long start, long length) => _tiff.Within(start, length);

    public readonly void Write(long start, int size, long value) => TiffEntry.WriteNumber(_tiff, start, size, value);
}
