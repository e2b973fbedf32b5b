using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>A conversion result and the source that it was made from. Disposing it releases the image.</summary>
/// <param name="ETag">The strong ETag of the result.</param>
/// <param name="SourceBytes">The size of the source file.</param>
/// <param name="Build">The build that made the result, or null for an entry that release 0.2 wrote.</param>
internal sealed record CacheEntry(
    ConvertedImage Image, string ETag, long SourceBytes, KnownSource Source, string? Build)
    : IDisposable
{
    /// <summary>Creates another reference to the entry, which must also be disposed.</summary>
    public CacheEntry Share() => this with { Image = Image.Share() };

    public void Dispose() => Image.Dispose();
}
