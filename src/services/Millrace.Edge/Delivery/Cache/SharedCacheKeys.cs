using System.Globalization;
using Millrace.Core.Objects;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>
/// Where shared pictures stand in the object store: <c>pictures/TENANT/SOURCE/KEY</c>, and for each tag an empty
/// object <c>picture-tags/TENANT/TAG/SOURCE/KEY</c>; all of them hashes.
/// </summary>
internal static class SharedCacheKeys
{
    private const string ImagePrefix = "pictures/";
    private const string Tags = "picture-tags/";

    /// <summary>How all keys begin.</summary>
    public static IReadOnlyList<string> Prefixes { get; } = [ImagePrefix, Tags];

    /// <summary>A picture's.</summary>
    public static ObjectKey GetImageKey(ImageKey key) =>
        ObjectKey.Parse(GetPrefix(key.Tenant, key.Source, tag: null) + Text($"{CacheFileInfo.HashKey(key):x32}"));

    /// <summary>Those by which its tags find it.</summary>
    public static IEnumerable<ObjectKey> GetTagKeys(ImageKey key, IReadOnlyList<ulong> tags)
    {
        var parts = GetImageKey(key).ToString().Split('/');
        return tags.Select(tag => ObjectKey.Parse(Text($"{Tags}{parts[1]}/{tag:x16}/{parts[2]}/{parts[3]}")));
    }

    /// <summary>How the keys begin by which a tenant's pictures are found, of one source or with one tag.</summary>
    public static string GetPrefix(string tenant, string? source, string? tag)
    {
        var folder = tag is null
            ? Text($"{ImagePrefix}{CacheFileInfo.HashTenant(tenant):x16}/")
            : Text($"{Tags}{CacheFileInfo.HashTenant(tenant):x16}/{CacheFileInfo.HashTag(tenant, tag):x16}/");
        return source is null ? folder : folder + Text($"{CacheFileInfo.HashSource(tenant, source):x16}/");
    }

    /// <summary>The picture that a tag's key finds; null: it is a picture's own.</summary>
    public static ObjectKey? GetImageKeyForTag(ObjectKey key) =>
        key.ToString().Split('/') is [_, var tenant, _, var source, var own]
            ? ObjectKey.Parse($"{ImagePrefix}{tenant}/{source}/{own}")
            : null;

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
