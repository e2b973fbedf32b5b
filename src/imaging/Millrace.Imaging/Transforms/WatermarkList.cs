namespace Millrace.Imaging.Transforms;

/// <summary>Treats the linked watermarks of a transform as a list.</summary>
public static class WatermarkList
{
    /// <summary>Returns the watermarks in the order in which they are drawn.</summary>
    public static IEnumerable<Watermark> GetWatermarks(this Transform transform)
    {
        for (var mark = transform.Watermark; mark is not null; mark = mark.Next) yield return mark;
    }

    /// <summary>Returns whether any watermark needs image data.</summary>
    public static bool HasImageWatermark(this Transform transform) =>
        transform.Watermark is not null && transform.GetWatermarks().Any(mark => !mark.IsText);

    public static Transform WithWatermarks(this Transform transform, IEnumerable<Watermark> marks) => transform with
    {
        Watermark = marks.Reverse().Aggregate((Watermark?)null, (next, mark) => mark with { Next = next }),
    };

    /// <summary>Identifies the image watermarks by their checksums.</summary>
    /// <param name="getHash">Returns the SHA-256 checksum for an index among the image watermarks.</param>
    public static Transform WithWatermarkHashes(this Transform transform, Func<int, byte[]> getHash)
    {
        var index = 0;
        return transform.WithWatermarks(transform.GetWatermarks().Select(mark => mark.IsText
            ? mark
            : mark with { Source = Watermark.Sha256 + Convert.ToHexStringLower(getHash(index++)) }));
    }
}
