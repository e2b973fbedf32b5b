using Millrace.Edge.Delivery.PurgeState;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>A conversion result and the source that it was made from. Disposing it releases the image.</summary>
internal sealed class CacheEntry(ConvertedImage image, string etag, long sourceBytes, KnownSource source, string build)
    : IDisposable
{
    public ConvertedImage Image => image;

    /// <summary>The strong ETag of the result.</summary>
    public string ETag => etag;

    /// <summary>The size of the source file.</summary>
    public long SourceBytes => sourceBytes;

    public KnownSource Source => source;

    /// <summary>The build that made the result.</summary>
    public string Build => build;

    /// <summary>The <see cref="CacheLease.PurgePosition"/> in the file that the entry was read from, or 0.</summary>
    public long PurgePosition { get; init; }

    /// <summary>Creates another reference to the entry, which must also be disposed.</summary>
    public CacheEntry Share() => WithImage(image.Share());

    /// <summary>Creates an entry that owns the given copy of the image.</summary>
    public CacheEntry WithImage(ConvertedImage copy) => new(copy, etag, sourceBytes, source, build);

    public void Dispose() => image.Dispose();
}
