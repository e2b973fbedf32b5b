using Millrace.Core.Purges;

namespace Millrace.Edge.Delivery.PurgeState;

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

    public static CacheLabels Create(string tenant, string source, IReadOnlyList<string> tags)
    {
        ulong[] hashes = [.. tags.Distinct().Select(tag => PurgeHashes.HashTag(tenant, tag))];
        return new(
            PurgeHashes.HashTenant(tenant), PurgeHashes.HashSource(tenant, PurgeHashes.Normalize(source)),
            hashes.Length > TagsMax ? [AnyTag] : hashes);
    }
}
