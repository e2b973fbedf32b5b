namespace Millrace.Imaging.Formats.Video;

/// <summary>A range of bytes in a file.</summary>
public readonly record struct FileRange(long Start, long End);

/// <summary>Reads at the offsets of a video file, from the whole file or from a <see cref="VideoExcerpt"/>.</summary>
public ref struct VideoFile
{
    private readonly ReadOnlySpan<byte> _bytes;

    public VideoFile(ReadOnlySpan<byte> bytes)
    {
        _bytes = bytes;
        IsExcerpt = bytes.StartsWith(VideoExcerpt.Signature);
        Length = IsExcerpt ? ReadNumber(VideoExcerpt.Signature.Length) : bytes.Length;
    }

    public bool IsExcerpt { get; }

    /// <summary>The length of the whole file.</summary>
    public long Length { get; }

    /// <summary>The first range that was requested but that the excerpt lacks, or null.</summary>
    internal FileRange? Missing { get; private set; }

    /// <summary>Receives the ranges that are read. Null if they are of no interest.</summary>
    internal List<FileRange>? Used { get; init; }

    /// <summary>Returns the consecutive bytes that are present from an offset.</summary>
    /// <param name="gap">If there are none, the distance to the next ones or to the end of the file.</param>
    public readonly ReadOnlySpan<byte> From(long offset, out long gap)
    {
        gap = offset < 0 ? 0 : Math.Max(0, Length - offset);
        if (!IsExcerpt || gap == 0) return gap == 0 ? [] : _bytes[(int)offset..];
        long at = VideoExcerpt.Signature.Length + sizeof(long);
        for (var part = 0; part < VideoExcerpt.PartsMax && at < _bytes.Length; part++)
        {
            var start = ReadNumber(at);
            var data = new ByteReader(_bytes).Slice(at + VideoExcerpt.PartHeaderBytes, ReadNumber(at + sizeof(long)));
            if (offset < start) gap = Math.Min(gap, start - offset);
            else if (offset < start + data.Length) return new ByteReader(data).Slice(offset - start, Length - offset);
            at += VideoExcerpt.PartHeaderBytes + data.Length;
        }
        return [];
    }

    /// <summary>Reads a range, or its part before the end of the file. Returns an empty span if it is absent.</summary>
    internal ReadOnlySpan<byte> Read(long offset, long count)
    {
        count = offset < 0 ? 0 : Math.Min(count, Length - offset);
        if (count <= 0 || Missing is not null) return [];
        var present = From(offset, out _);
        if (present.Length < count)
        {
            Missing = new(offset + present.Length, offset + count);
            return [];
        }
        if (Used is [.., var last] && offset >= last.Start && offset <= last.End)
            Used[^1] = last with { End = Math.Max(last.End, offset + count) };
        else Used?.Add(new(offset, offset + count));
        return present[..(int)count];
    }

    /// <summary>Limits an untrusted number, so that sums of offsets and sizes cannot overflow.</summary>
    internal static long Limit(ulong number) => (long)Math.Min(number, 1UL << 50);

    private readonly long ReadNumber(long at) => new ByteReader(_bytes).TryUInt64(at, out var value) ? Limit(value) : 0;
}
