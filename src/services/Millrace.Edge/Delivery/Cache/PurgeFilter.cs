namespace Millrace.Edge.Delivery.Cache;

/// <summary>Selects the cache entries of one tenant that a purge removes.</summary>
/// <param name="Sources">The hashes of the source's spellings, or an empty list to select all sources.</param>
/// <param name="Tag">The hash of the tag, or null to select entries regardless of their tags.</param>
internal sealed record PurgeFilter(ulong Tenant, IReadOnlyList<ulong> Sources, ulong? Tag)
{
    public static PurgeFilter Create(string tenant, string? source, string? tag)
    {
        // Release 0.2 stored the hash of the source as it was written, without normalizing it.
        string[] spellings = source is null
            ? []
            : [CacheLabels.Normalize(source), source, Uri.UnescapeDataString(source)];
        return new(
            CacheLabels.HashTenant(tenant),
            [.. spellings.Distinct().Select(spelling => CacheLabels.HashSource(tenant, spelling))],
            tag is null ? null : CacheLabels.HashTag(tenant, tag));
    }

    public bool Matches(CacheLabels labels) => labels.Tenant == Tenant
        && (Sources.Count == 0 || Sources.Contains(labels.Source))
        && (Tag is not { } tag || labels.Tags.Contains(tag) || labels.Tags.Contains(CacheLabels.AnyTag));
}
