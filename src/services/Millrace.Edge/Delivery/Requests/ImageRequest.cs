using Millrace.Core.Purges;
using Millrace.Edge.Conversion;
using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Delivery.Owners;
using Millrace.Edge.Delivery.PurgeState;
using Millrace.Edge.Delivery.Sources;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Video;
using Millrace.Imaging.Transforms;
using Millrace.Urls;
using Millrace.Urls.Mounting;

namespace Millrace.Edge.Delivery.Requests;

/// <summary>A parsed and authorized request for an image or for its metadata.</summary>
/// <param name="Accept">The negotiable formats that the client accepts, as a normalized Accept header.</param>
/// <param name="Vary">The Vary header of the response, or an empty string.</param>
internal sealed record ImageRequest(OwnerPolicy Owner, ImageUrl Url, string Accept, string Vary)
{
    /// <summary>What the URL is permitted. <see cref="Url"/> has already been limited to it.</summary>
    public UrlGrant Grant { get; init; } = UrlGrant.Minimal;

    /// <inheritdoc cref="SourceRequest.IsTrusted"/>
    public bool IsTrusted { get; init; }

    /// <summary>The requested metadata, or null if the request is for an image.</summary>
    public InfoUrl? Info { get; init; }

    /// <summary>The image of each image watermark. Empty until the images have been loaded.</summary>
    public IReadOnlyList<CachedWatermark> Watermarks { get; init; } = [];

    /// <summary>The version of the source, or null if it is not a stored original or has not been resolved.</summary>
    public ResolvedOriginal? Original { get; init; }

    /// <summary>Whether the originals may be older than the version in the URL, because the store is down.</summary>
    public bool IsVersionUnconfirmed { get; init; }

    /// <summary>Whether <see cref="Url"/> refers to a fallback image instead of the requested source.</summary>
    public bool IsFallback { get; init; }

    /// <summary>Whether an API key selects the tenant, so that no shared cache may store the response.</summary>
    public bool IsPrivate { get; init; }

    /// <summary>The status of a complete response. Only a fallback image can have a status other than 200.</summary>
    public int Status { get; init; } = 200;

    public SourceRequest Source =>
        new(Owner.Caller.Tenant, Url.Source, Owner.Sources) { Original = Original, IsTrusted = IsTrusted };

    /// <summary>The frame to read if the source is a video, or null if the request needs the whole file.</summary>
    public VideoStill? Still => Url is { IsRaw: false, Hash: null } && Info is not { Hashes.Count: > 0 }
        ? Info?.Still ?? Url.Transform.Still
        : null;

    public bool UsesCache => !Url.BypassesCache && !Url.IsRaw;

    /// <summary>The limits that apply before the source has been probed.</summary>
    public ImageLimits Limits => Url.Limits.Restrict(Owner.Limits);

    public static ImageRequest ForInfo(OwnerPolicy owner, InfoUrl info)
    {
        var url = new ImageUrl
        {
            Source = info.Source,
            IsSourceEncrypted = info.IsSourceEncrypted,
            Transform = Transform.None,
            ExpiresAt = info.ExpiresAt,
            CacheBuster = info.CacheBuster,
            IsPrivate = info.IsPrivate,
            // Checksums are computed from the source file, which the cache does not keep.
            BypassesCache = info.BypassesCache || info.Hashes.Count > 0,
            CacheTags = info.CacheTags ?? [],
        };
        return new(owner, url, Accept: "", Vary: "") { Info = info };
    }

    /// <summary>Returns the request for the fallback image, or null if there is none.</summary>
    public ImageRequest? GetFallback()
    {
        if (Info is not null || (Url.FallbackSource ?? Owner.Fallback) is not { } source || source == Url.Source)
            return null;
        // The dialect's list restricts what clients can name, but not the fallback image that the owner configured.
        var owner = Url.FallbackSource is null ? Owner with { Sources = Owner.Sources.Restrict(null) } : Owner;
        return this with { Owner = owner, Url = GetFallbackUrl(source), IsFallback = true };
    }

    public CacheLabels GetLabels()
    {
        List<string> tags = [.. Url.CacheTags];
        if (Original is not null) tags.Add(Original.Stored.CacheTag);
        List<string> all = [.. tags.Union(Watermarks.SelectMany(mark => mark.GetCacheTags()))];

        // An entry with too many tags matches every purge by tag, although only erasures look for watermarks.
        tags = all.Count > CacheLabels.TagsMax ? [.. tags, WatermarkTags.Unknown] : all;
        return CacheLabels.Create(Owner.Caller.Tenant, Url.Source, tags);
    }

    /// <summary>
    /// Whether a result shows only the readable part of its source. The file may still be being written, or a
    /// connection without a declared length may have broken, so the result must not be cached.
    /// </summary>
    public bool IsPartial(ConvertedImage result) => Url.KeepsDamagedJpeg && result.IsDamaged;

    /// <summary>Returns the final transform for a source image.</summary>
    public Transform ResolveTransform(ImageHeader source) =>
        Info is not null || Url.IsRaw ? Url.Transform : Url.ResolveTransform(Accept, source);

    /// <summary>Creates the context that the conversion stage and metering need.</summary>
    public ConversionContext CreateContext(RequestIdentity identity) =>
        new(identity.Id, identity.TraceParent, Owner.Caller.Tenant, Limits) { Transform = Url.Transform, Info = Info };

    /// <summary>Adds a probed source, and the final transform for it, to a context.</summary>
    public ConversionContext WithSource(ConversionContext call, ImageHeader? source, long sourceBytes) => call with
    {
        Header = source,
        BytesIn = sourceBytes,
        Transform = source is null ? call.Transform : ResolveTransform(source),
    };

    // A URL that requests SVG can have a raster fallback image, which then keeps its own format.
    private ImageUrl GetFallbackUrl(string source) => Url.Format == ImageFormat.Svg
        ? Url with { Source = source, Format = null, SkipFormats = [ImageFormat.Svg], Transform = Transform.None }
        : Url with { Source = source };
}

/// <summary>Identifies a request in logs and traces.</summary>
internal readonly record struct RequestIdentity(string Id, string TraceParent);
