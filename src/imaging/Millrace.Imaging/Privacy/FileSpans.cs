namespace Millrace.Imaging.Privacy;

/// <summary>Searches and slices a file whose offsets cannot be trusted.</summary>
internal static class FileSpans
{
    /// <summary>Returns the offset of the next occurrence of a signature, or -1.</summary>
    public static int Find(this Span<byte> file, ReadOnlySpan<byte> signature, int start = 0) =>
        file[start..].IndexOf(signature) is >= 0 and var at ? start + at : -1;

    /// <summary>Returns a range of a file, or an empty span unless the whole range is inside the file.</summary>
    public static Span<byte> Within(this Span<byte> file, long start, long length) =>
        start < 0 || length < 0 || start + length > file.Length ? [] : file.Slice((int)start, (int)length);

    /// <summary>Returns a writable span for a part that a reader has found in the file.</summary>
    public static Span<byte> Locate(this Span<byte> file, ReadOnlySpan<byte> part) =>
        file.Overlaps(part, out var start) ? file.Slice(start, part.Length) : [];
}
