using Millrace.Core.Purges;

namespace Millrace.Edge.Delivery.PurgeState;

/// <summary>
/// Finds the latest purge that matches a cache entry, in a time that does not depend on the number of purges.
/// Concurrent reads are safe, but writes are not.
/// </summary>
internal sealed class PurgeTable
{
    private readonly Dictionary<(ulong Tenant, ulong? Source, ulong? Tag), long> _positions = [];
    private long _everything;

    /// <summary>Adds purges, in any order.</summary>
    public void Add(IEnumerable<CachePurge> purges)
    {
        foreach (var purge in purges)
        {
            if (purge.Scope is not { } scope) _everything = Math.Max(_everything, purge.Position);
            else if (scope.Sources.Count == 0) Add(scope, null, purge.Position);
            else foreach (var source in scope.Sources) Add(scope, source, purge.Position);
        }
    }

    /// <summary>Returns the position of the latest matching purge, or 0 if there is none.</summary>
    public long FindLatest(CacheLabels labels)
    {
        var latest = Math.Max(_everything, Find(labels, null));
        for (var i = 0; i < labels.Tags.Count; i++) latest = Math.Max(latest, Find(labels, labels.Tags[i]));
        return latest;
    }

    private void Add(PurgeScope scope, ulong? source, long position)
    {
        Set((scope.Tenant, source, scope.Tag), position);
        if (scope.Tag is not null) Set((scope.Tenant, source, CacheLabels.AnyTag), position);
    }

    private void Set((ulong, ulong?, ulong?) key, long position) =>
        _positions[key] = Math.Max(position, _positions.GetValueOrDefault(key));

    private long Find(CacheLabels labels, ulong? tag) => Math.Max(
        _positions.GetValueOrDefault((labels.Tenant, null, tag)),
        _positions.GetValueOrDefault((labels.Tenant, labels.Source, tag)));
}
