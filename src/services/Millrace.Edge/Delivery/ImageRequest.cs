using Millrace.Edge.Delivery.Sources;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Urls;

namespace Millrace.Edge.Delivery;

/// <summary>A request for a picture whose URL may be served, as <see cref="ImageUrlGate"/> leaves it.</summary>
/// <param name="Owner">Whose URL it is.</param>
/// <param name="Url">What it asks for.</param>
/// <param name="Accept">Formats of its Accept header that have a say, in the order of the URL's; empty: none.</param>
/// <param name="Vary">Headers that have had a say, for caches on the way; empty: none.</param>
internal sealed record ImageRequest(ImageUrlOwner Owner, ImageUrl Url, string Accept, string Vary)
{
    /// <summary>Its source, or another in its place.</summary>
    public SourceRequest Source { get; init; } = new(
        Owner.Caller.Tenant, Url.Source,
        Owner.Sources is null ? SourcePolicy.Server : SourcePolicy.ForTenant(Owner.Sources, Owner.Originals));

    /// <summary>What is told of the picture in its place; null: it is shown.</summary>
    public InfoUrl? Info { get; init; }

    /// <summary>Whether nobody waits for it: its source is asked, and nothing that is kept stands in.</summary>
    public bool IsRefresh { get; init; }

    /// <summary>Its watermark; null: it has none, or a text.</summary>
    public CachedWatermark? Watermark { get; init; }

    /// <summary>What is shown where it cannot be; null: nothing.</summary>
    public ImageRequest? Fallback => Info is null
        && (Url.FallbackSource ?? Owner.Fallback) is { } source && source != Source.Source
        ? this with { Source = Source with { Source = source } }
        : null;

    /// <summary>Equal for requests that one conversion answers.</summary>
    public ImageKey Key => new(
        Source.Tenant, Source.Source,
        Info is null ? GetOperationKey(Url) : OperationSerializer.Write(Info.ToRequest()) + string.Concat(Info.Hashes),
        Accept);

    /// <summary>A request to be told of a picture.</summary>
    public static ImageRequest ForInfo(ImageUrlOwner owner, InfoUrl info) => new(
        owner,
        new ImageUrl
        {
            Source = info.Source,
            Transform = Transform.None,
            Format = ImageFormat.Jpeg,
            ExpiresAt = info.ExpiresAt,
            // They are of the source's bytes, which are not kept.
            BypassesCache = info.Hashes.Count > 0,
        },
        Accept: "", Vary: "")
    {
        Info = info,
    };

    private static string GetOperationKey(ImageUrl url)
    {
        if (url.IsRaw) return "raw" + url.CacheKeySuffix;
        var work = url.Transform + url.CacheKeySuffix;
        if (url.Qualities.Count > 0) work += "&fq=" + string.Join(',', url.Qualities.OrderBy(each => each.Key));
        return url.SkipFormats.Count > 0 ? work + "&skip=" + string.Join(',', url.SkipFormats.Order()) : work;
    }
}

/// <summary>A picture as it is made: two of the same key have the same bytes while their source has.</summary>
/// <param name="Tenant">Whose.</param>
/// <param name="Source">Where it comes from.</param>
/// <param name="Work">What is done with it, in canonical text.</param>
/// <param name="Accept">Formats that its browser takes of those that it may choose; empty: none.</param>
public readonly record struct ImageKey(string Tenant, string Source, string Work, string Accept);
