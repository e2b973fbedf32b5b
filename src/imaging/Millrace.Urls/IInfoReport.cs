using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;

namespace Millrace.Urls;

/// <summary>
/// A dialect's own JSON description of a source and of the result that a URL would produce. The result of
/// <see cref="object.ToString"/> is part of the cache key and the ETag, so it must contain every value that affects the
/// response.
/// </summary>
public interface IInfoReport
{
    /// <summary>Returns the response body.</summary>
    /// <param name="source">A header that <see cref="ShapeProbe"/> has completed.</param>
    /// <param name="sourceBytes">The size of the source file.</param>
    byte[] Write(ImageHeader source, long sourceBytes);
}
