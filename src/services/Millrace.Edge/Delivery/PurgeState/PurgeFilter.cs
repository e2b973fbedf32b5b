using Millrace.Core.Purges;

namespace Millrace.Edge.Delivery.PurgeState;

/// <summary>Selects the cache entries that one or more purges remove.</summary>
internal interface IPurgeFilter
{
    /// <summary>The source hashes of all matching entries, or an empty list if any source can match.</summary>
    IReadOnlyList<ulong> Sources { get; }

    bool Matches(CacheLabels labels);
}

/// <summary>Selects the cache entries of one tenant that a purge removes.</summary>
/// <param name="Sources">The hashes of the sources, or an empty list to select all sources.</param>
/// <param name="Tag">The hash of the tag, or null to select entries regardless of their tags.</param>
internal sealed record PurgeFilter(ulong Tenant, IReadOnlyList<ulong> Sources, ulong? Tag) : IPurgeFilter
{
    public static PurgeFilter Create(string tenant, string? source, string? tag) =>
        From(PurgeScope.Create(tenant, source, tag));

    public static PurgeFilter From(PurgeScope scope) => new(scope.Tenant, scope.Sources, scope.Tag);

    public bool Matches(CacheLabels labels) => labels.Tenant == Tenant
        && (Sources.Count == 0 || Sources.Contains(labels.Source))
        && (Tag is not { } tag || labels.Tags.Contains(tag) || labels.Tags.Contains(CacheLabels.AnyTag));
}
