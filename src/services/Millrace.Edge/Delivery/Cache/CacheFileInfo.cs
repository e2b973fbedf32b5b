using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>
/// A picture's file, as its name tells: what is needed to find or purge it, so that no file is read for that.
/// </summary>
/// <param name="Stamp">Greater for later ones.</param>
/// <param name="Key">Hash of its <see cref="ImageKey"/>.</param>
/// <param name="Tenant">Hash of the tenant.</param>
/// <param name="Source">Hash of tenant and source.</param>
/// <param name="Tags">Hashes of tenant and tag.</param>
/// <param name="Bytes">Of the file.</param>
internal sealed record CacheFileInfo(
    long Stamp, UInt128 Key, ulong Tenant, ulong Source, IReadOnlyList<ulong> Tags, long Bytes)
{
    /// <summary>More tags do not fit into a file's name.</summary>
    public const int TagsMax = 10;

    private const int Word = 16;
    private const int Fixed = 5 * Word;
    private const int StackMax = 1_024;

    /// <summary>Name of its file, below the cache's folder.</summary>
    public string Path => string.Create(CultureInfo.InvariantCulture,
        $"{(byte)Key:x2}/{Stamp:x16}{Key:x32}{Tenant:x16}{Source:x16}")
        + string.Concat(Tags.Select(tag => tag.ToString("x16", CultureInfo.InvariantCulture)));

    /// <summary>Names a picture that is to be written.</summary>
    public static CacheFileInfo Create(ImageKey key, IReadOnlyList<ulong> tags, long stamp, long bytes) => new(
        stamp, HashKey(key), HashTenant(key.Tenant), HashSource(key.Tenant, key.Source), tags, bytes);

    /// <summary>Reads a file's name; null: it is none of a picture.</summary>
    public static CacheFileInfo? Read(string name, long bytes)
    {
        if (name.Length < Fixed || name.Length % Word != 0 || !name.All(char.IsAsciiHexDigitLower)) return null;
        var words = new ulong[name.Length / Word];
        for (var i = 0; i < words.Length; i++)
            words[i] = ulong.Parse(name.AsSpan(i * Word, Word), NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        return words[0] > long.MaxValue
            ? null
            : new((long)words[0], new UInt128(words[1], words[2]), words[3], words[4], words[5..], bytes);
    }

    public static UInt128 HashKey(ImageKey key) => Hash("key", key.Tenant, key.Source, key.Work, key.Accept);

    public static ulong HashTenant(string tenant) => (ulong)Hash("tenant", tenant);

    public static ulong HashSource(string tenant, string source) => (ulong)Hash("source", tenant, source);

    public static ulong HashTag(string tenant, string tag) => (ulong)Hash("tag", tenant, tag);

    // Each with its length before it: parts that are divided elsewhere are others.
    private static UInt128 Hash(params ReadOnlySpan<string> parts)
    {
        var length = 0;
        foreach (var part in parts) length += sizeof(int) + Encoding.UTF8.GetMaxByteCount(part.Length);
        var rented = length <= StackMax ? null : ArrayPool<byte>.Shared.Rent(length);
        var bytes = rented ?? stackalloc byte[StackMax];
        var end = 0;
        foreach (var part in parts)
        {
            var written = Encoding.UTF8.GetBytes(part, bytes[(end + sizeof(int))..]);
            BinaryPrimitives.WriteInt32LittleEndian(bytes[end..], written);
            end += sizeof(int) + written;
        }
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(bytes[..end], hash);
        if (rented is not null) ArrayPool<byte>.Shared.Return(rented);
        return BinaryPrimitives.ReadUInt128BigEndian(hash);
    }
}
