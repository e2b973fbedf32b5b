using System.Globalization;
using Millrace.Core.Objects;
using Millrace.Edge.Delivery.PurgeState;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>
/// The object keys of the shared cache. An entry is stored at <c>pictures/TENANT/SOURCE/KEY</c>, and each of its tags
/// has an empty marker at <c>picture-tags/TENANT/TAG/SOURCE/KEY</c>. Every variable segment is a hash.
/// </summary>
internal static class SharedCacheKeys
{
    private const string EntryPrefix = "pictures/";
    private const string MarkerPrefix = "picture-tags/";

    public static IReadOnlyList<string> Prefixes { get; } = [EntryPrefix, MarkerPrefix];

    public static ObjectKey GetEntryKey(CacheLease lease) =>
        ObjectKey.Parse(Text($"{EntryPrefix}{lease.Labels.Tenant:x16}/{lease.Labels.Source:x16}/{lease.Key:x32}"));

    public static IEnumerable<ObjectKey> GetMarkerKeys(CacheLease lease) => lease.Labels.Tags.Select(tag =>
        ObjectKey.Parse(
            Text($"{MarkerPrefix}{lease.Labels.Tenant:x16}/{tag:x16}/{lease.Labels.Source:x16}/{lease.Key:x32}")));

    /// <summary>Returns the prefixes of the entries, or of the markers if the filter has a tag.</summary>
    public static IEnumerable<string> GetPrefixes(PurgeFilter filter)
    {
        string[] roots = filter.Tag is { } tag
            ? [GetMarkerPrefix(filter.Tenant, tag), GetMarkerPrefix(filter.Tenant, CacheLabels.AnyTag)]
            : [Text($"{EntryPrefix}{filter.Tenant:x16}/")];
        return filter.Sources.Count == 0
            ? roots
            : roots.SelectMany(root => filter.Sources.Select(source => Text($"{root}{source:x16}/")));
    }

    /// <summary>Returns the key of the entry that a marker refers to, or null if the key is not a marker's.</summary>
    public static ObjectKey? GetEntryKeyForMarker(ObjectKey key) =>
        key.ToString().Split('/') is [_, var tenant, _, var source, var entry]
            ? ObjectKey.Parse($"{EntryPrefix}{tenant}/{source}/{entry}")
            : null;

    private static string GetMarkerPrefix(ulong tenant, ulong tag) => Text($"{MarkerPrefix}{tenant:x16}/{tag:x16}/");

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
