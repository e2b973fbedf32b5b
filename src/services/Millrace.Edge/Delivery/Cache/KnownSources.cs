using System.Text.Json.Serialization;
using Millrace.Core.Buffers;
using Millrace.Edge.Delivery.PurgeState;
using Millrace.Edge.Delivery.Sources;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>
/// Remembers the latest state of recently used sources. Cache entries are immutable, so a revalidation is recorded
/// here, where it applies to all variants of the source. Losing a record only causes another revalidation. Thread-safe.
/// </summary>
internal sealed class KnownSources(PurgeLog purges)
{
    private const int RecordBytes = 896;

    // Up to about 45,000 sources with typical URLs.
    private static readonly long BytesMax = ProcessMemory.Limit(48L << 20, divisor: 32);

    private readonly CacheIndex<(string Tenant, string Source), KnownSource> _index = new();

    public KnownSource? Find(SourceRequest request) => _index.Find(GetKey(request));

    /// <summary>Records the state of a source other than an original, unless the lease is revoked.</summary>
    public void Set(SourceRequest request, KnownSource source, CacheLease lease)
    {
        // A version of an original never changes, so its entries need no revalidation.
        if (request.Original is not null) return;
        var bytes = RecordBytes + (sizeof(char) * (request.Source.Length + (source.Version.Tag?.Length ?? 0)
            + (source.Version.CacheControl?.Length ?? 0) + (source.Stamp?.Length ?? 0)));
        // The record is shared by variants with different tags, so a purge by any tag must remove it.
        var labels = lease.Labels with { Tags = [CacheLabels.AnyTag] };
        purges.TryCommit(lease, () => _index.Set(GetKey(request), source, labels, bytes));
        _index.Trim(BytesMax);
    }

    public void Purge(IPurgeFilter filter) => _index.Purge(filter);

    private static (string, string) GetKey(SourceRequest request) => (request.Tenant, request.Source);
}

/// <summary>The state of a source image when it was last fetched or revalidated.</summary>
/// <param name="Version">The validators and caching directives that the origin sent.</param>
/// <param name="Hash">The SHA-256 hash of the file.</param>
/// <param name="Header">The probed image header.</param>
internal sealed record KnownSource(SourceVersion Version, byte[] Hash, ImageHeader Header)
{
    /// <summary>Whether the last attempt to revalidate the source failed.</summary>
    [JsonIgnore] public bool IsUnavailable { get; init; }

    /// <summary>The <see cref="Urls.ImageUrl.SourceStamp"/> of the request that caused the last check.</summary>
    [JsonIgnore] public string? Stamp { get; init; }

    public bool HasSameContent(KnownSource other) => Hash.AsSpan().SequenceEqual(other.Hash)
        || (Version.ExcerptHash is { } excerpt && excerpt == other.Version.ExcerptHash);
}
