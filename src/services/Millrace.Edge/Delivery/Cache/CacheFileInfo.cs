using System.Globalization;
using Millrace.Core.Purges;
using Millrace.Edge.Delivery.PurgeState;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>
/// Describes a cache file. Its name encodes the key and labels, so indexing and purging read no files.
/// </summary>
/// <param name="Stamp">A number that is greater for newer files.</param>
/// <param name="Bytes">The size of the file.</param>
internal sealed record CacheFileInfo(long Stamp, UInt128 Key, CacheLabels Labels, long Bytes)
{
    private const int BlockBytes = 4096;
    private const int WordLength = 16;
    private const int FixedLength = 5 * WordLength;

    // A name without it was written by a release that did not tag watermarks.
    private const string Suffix = ".2";

    /// <summary>The space that the file occupies on a typical file system.</summary>
    public long DiskBytes => GetDiskBytes(Bytes);

    /// <summary>The path relative to the cache directory.</summary>
    public string Path => string.Create(CultureInfo.InvariantCulture,
        $"{(byte)Key:x2}/{Stamp:x16}{Key:x32}{Labels.Tenant:x16}{Labels.Source:x16}")
        + string.Concat(Labels.Tags.Where(tag => tag != WatermarkTags.UnknownHash).Select(FormatWord))
        + (Labels.Tags.Contains(WatermarkTags.UnknownHash) ? "" : Suffix);

    /// <summary>Rounds the size of a file up to whole blocks.</summary>
    public static long GetDiskBytes(long bytes) => (bytes + BlockBytes - 1) / BlockBytes * BlockBytes;

    /// <summary>Parses a file name. Returns null if it is not the name of a cache file.</summary>
    public static CacheFileInfo? Parse(string name, long bytes)
    {
        var hasSuffix = name.EndsWith(Suffix, StringComparison.Ordinal);
        if (hasSuffix) name = name[..^Suffix.Length];
        if (name.Length < FixedLength || name.Length % WordLength != 0 || !name.All(char.IsAsciiHexDigitLower))
            return null;
        var words = new ulong[name.Length / WordLength];
        for (var i = 0; i < words.Length; i++)
        {
            words[i] = ulong.Parse(
                name.AsSpan(i * WordLength, WordLength), NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        }
        ulong[] tags = hasSuffix ? words[5..] : [.. words[5..], WatermarkTags.UnknownHash];
        return words[0] > long.MaxValue
            ? null
            : new((long)words[0], new UInt128(words[1], words[2]), new(words[3], words[4], tags), bytes);
    }

    private static string FormatWord(ulong word) => word.ToString("x16", CultureInfo.InvariantCulture);
}
