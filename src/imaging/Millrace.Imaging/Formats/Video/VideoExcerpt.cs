using System.Buffers.Binary;

namespace Millrace.Imaging.Formats.Video;

/// <summary>
/// Collects the parts of a large video that some stills need. Kernels have no network, so the parts are downloaded in
/// advance, and then take the place of the file: the signature and the file's length, followed by the offset, the
/// length and the bytes of each part. All numbers have 64 bits and are big-endian.
/// </summary>
/// <param name="length">The length of the whole file.</param>
public sealed class VideoExcerpt(long length)
{
    /// <summary>The maximum number of separate parts, and of requests for them.</summary>
    public const int PartsMax = 64;

    internal const int PartHeaderBytes = 2 * sizeof(long);

    private const int ReadAheadMin = 128 * 1024;

    private readonly List<(long Start, byte[] Bytes)> _parts = [];
    private List<FileRange> _surroundings = [];

    /// <summary>The total number of bytes that have been added.</summary>
    public long BytesRead { get; private set; }

    internal static ReadOnlySpan<byte> Signature => "\0MRCLIP\x01"u8;

    private IEnumerable<FileRange> Ranges =>
        _parts.Select(part => new FileRange(part.Start, part.Start + part.Bytes.Length));

    public void Add(long offset, byte[] bytes)
    {
        _parts.Add((offset, bytes));
        _parts.Sort((first, second) => first.Start.CompareTo(second.Start));
        BytesRead += bytes.Length;
    }

    /// <summary>Also requires the whole file if it fits in a limit, or else the bytes around each part.</summary>
    public void Widen(long bytesMax)
    {
        var parts = Merge(Ranges);
        var margin = length <= bytesMax ? length : Math.Max(0, bytesMax - BytesRead) / (2 * parts.Count);
        _surroundings = parts.ConvertAll(part => new FileRange(Math.Max(0, part.Start - margin), part.End + margin));
    }

    /// <summary>Finds out what to add next.</summary>
    /// <param name="excerpt">If nothing is missing, the parts that the stills need.</param>
    /// <returns>The range that is missing, or null. A damaged video is left for the header probe to report.</returns>
    public FileRange? FindMissing(IEnumerable<VideoStill> stills, out byte[] excerpt)
    {
        excerpt = Write(Ranges);
        var file = new VideoFile(excerpt) { Used = [] };
        foreach (var still in stills.Distinct()) VideoProbe.ReadStill(ref file, still);
        foreach (var (start, end) in _surroundings) file.Read(start, end - start);
        if (file.Missing is null) excerpt = Write(file.Used!);
        return file.Missing;
    }

    /// <summary>
    /// Extends a missing range to what is likely to be needed next, without repeating a part. The extension grows with
    /// the amount read, so that reading sequentially takes few requests.
    /// </summary>
    /// <param name="bytesMax">The limit for <see cref="BytesRead"/>, which only the missing bytes can exceed.</param>
    public FileRange ReadAhead(FileRange missing, long bytesMax)
    {
        var spare = _surroundings.Count > 0 ? 0 : bytesMax - BytesRead;
        var extra = Math.Min(Math.Max(ReadAheadMin, BytesRead / 2), spare);
        var next = _parts.Select(part => part.Start).FirstOrDefault(start => start > missing.Start, length);
        return missing with { End = Math.Min(next, Math.Max(missing.End, missing.Start + extra)) };
    }

    private byte[] Write(IEnumerable<FileRange> ranges)
    {
        var merged = Merge(ranges);
        var at = Signature.Length + sizeof(long);
        var bytes = new byte[at + merged.Sum(range => PartHeaderBytes + range.End - range.Start)];
        Signature.CopyTo(bytes);
        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(Signature.Length), length);
        foreach (var (start, end) in merged)
        {
            BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(at), start);
            BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(at + sizeof(long)), end - start);
            at += PartHeaderBytes;
            foreach (var part in _parts)
            {
                var (from, to) = (Math.Max(start, part.Start), Math.Min(end, part.Start + part.Bytes.Length));
                if (from < to) Array.Copy(part.Bytes, from - part.Start, bytes, at + from - start, to - from);
            }
            at += (int)(end - start);
        }
        return bytes;
    }

    private static List<FileRange> Merge(IEnumerable<FileRange> ranges)
    {
        var merged = new List<FileRange>();
        foreach (var range in ranges.OrderBy(range => range.Start))
        {
            if (merged is [.., var last] && range.Start <= last.End)
                merged[^1] = last with { End = Math.Max(last.End, range.End) };
            else merged.Add(range);
        }
        return merged;
    }
}
