using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Millrace.Imaging.Dialects;

namespace Millrace.Core.Purges;

/// <summary>
/// The hashes by which a purge finds cached images. They are part of the stored formats of the cache and of the
/// management database.
/// </summary>
public static class PurgeHashes
{
    private const int DecodingRoundsMax = 3;

    public static ulong HashTenant(string tenant) => Hash("tenant", tenant);

    public static ulong HashSource(string tenant, string source) => Hash("source", tenant, source);

    public static ulong HashTag(string tenant, string tag) =>
        tag == WatermarkTags.Unknown ? WatermarkTags.UnknownHash : Hash("tag", tenant, tag);

    /// <summary>
    /// Maps the spellings of a source URL to one string. Different sources can have the same result, which only makes
    /// a purge remove more than necessary.
    /// </summary>
    public static string Normalize(string source)
    {
        for (var round = 0; round < DecodingRoundsMax && source.Contains('%'); round++)
            source = Uri.UnescapeDataString(source);
        if (source.StartsWith(LocalUrl.Scheme, StringComparison.Ordinal))
            return LocalUrl.Scheme + "/" + LocalUrl.RemoveDotSegments(source)[LocalUrl.Scheme.Length..].TrimStart('/');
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
