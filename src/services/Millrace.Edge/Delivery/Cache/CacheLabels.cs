using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>The hashes by which a purge finds a cache entry. They are part of the stored format.</summary>
/// <param name="Tenant">The hash of the tenant ID.</param>
/// <param name="Source">The hash of the tenant ID and the normalized source URL.</param>
/// <param name="Tags">The hashes of the tenant ID and each cache tag.</param>
internal sealed record CacheLabels(ulong Tenant, ulong Source, IReadOnlyList<ulong> Tags)
{
    /// <summary>The number of tag hashes that fit into a file name.</summary>
    public const int TagsMax = 10;

    /// <summary>Replaces the tags of an entry that has too many, and matches a purge by any tag.</summary>
    public const ulong AnyTag = 0;

    private const string LocalScheme = "local://";
    private const int DecodingRoundsMax = 3;

    public static CacheLabels Create(string tenant, string source, IReadOnlyList<string> tags)
    {
        ulong[] hashes = [.. tags.Distinct().Select(tag => HashTag(tenant, tag))];
        return new(
            HashTenant(tenant), HashSource(tenant, Normalize(source)), hashes.Length > TagsMax ? [AnyTag] : hashes);
    }

    public static ulong HashTenant(string tenant) => Hash("tenant", tenant);

    public static ulong HashSource(string tenant, string source) => Hash("source", tenant, source);

    public static ulong HashTag(string tenant, string tag) => Hash("tag", tenant, tag);

    /// <summary>
    /// Maps the spellings of a source URL to one string. Different sources can have the same result, which only makes
    /// a purge remove more than necessary.
    /// </summary>
    public static string Normalize(string source)
    {
        for (var round = 0; round < DecodingRoundsMax && source.Contains('%'); round++)
            source = Uri.UnescapeDataString(source);
        if (source.StartsWith(LocalScheme, StringComparison.Ordinal))
            return LocalScheme + "/" + source[LocalScheme.Length..].TrimStart('/');
        var host = source.IndexOf("://", StringComparison.Ordinal);
        var path = host < 0 ? -1 : source.IndexOf('/', host + 3);
        return path < 0 ? source : source[..path].ToLowerInvariant() + source[path..];
    }

    // Each part is prefixed with its length, so that ("ab", "c") and ("a", "bc") have different hashes.
    private static ulong Hash(params ReadOnlySpan<string> parts)
    {
        using var buffer = new MemoryStream();
        Span<byte> length = stackalloc byte[sizeof(int)];
        foreach (var part in parts)
        {
            var bytes = Encoding.UTF8.GetBytes(part);
            BinaryPrimitives.WriteInt32LittleEndian(length, bytes.Length);
            buffer.Write(length);
            buffer.Write(bytes);
        }
        return (ulong)BinaryPrimitives.ReadUInt128BigEndian(SHA256.HashData(buffer.ToArray()));
    }
}
