using Millrace.Edge.Delivery.Sources;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>A picture that was made, and of what. Disposing it gives its bytes back.</summary>
internal sealed class CacheEntry(ConvertedImage image, string tag, long sourceBytes, KnownSource source) : IDisposable
{
    /// <summary>Its bytes.</summary>
    public ConvertedImage Image => image;

    /// <summary>Its strong ETag: no other source, transform, format or build has the same.</summary>
    public string Tag => tag;

    public long SourceBytes => sourceBytes;

    /// <summary>What the source was.</summary>
    public KnownSource Source => source;

    /// <summary>Hashes of the tags by which it can be purged: <see cref="CacheFileInfo.HashTag"/>.</summary>
    public IReadOnlyList<ulong> Tags { get; init; } = [];

    /// <summary>The same picture for one holder more, who disposes it too.</summary>
    public CacheEntry Share() => new(image.Share(), tag, sourceBytes, source) { Tags = Tags };

    public void Dispose() => image.Dispose();
}
