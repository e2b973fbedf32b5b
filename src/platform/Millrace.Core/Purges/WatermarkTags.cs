namespace Millrace.Core.Purges;

/// <summary>The cache tags by which an erasure finds the images that show a stored original as a watermark.</summary>
public static class WatermarkTags
{
    /// <summary>
    /// Selects the images whose watermarks have no tags, because there would be too many, or because they are in a
    /// disk cache of release 0.7 or earlier.
    /// </summary>
    public const string Unknown = Prefix + "unknown";

    /// <summary>The hash of <see cref="Unknown"/> for every tenant, because a file's name has only hashes.</summary>
    public const ulong UnknownHash = 1;

    private const string Prefix = "watermark:";

    public static bool Includes(string tag) => tag.StartsWith(Prefix, StringComparison.Ordinal);

    /// <param name="selected">The watermark's path or one of its folders, in the composed form.</param>
    public static string ForPath(string selected) => $"{Prefix}/{selected}";

    /// <param name="sha256">The hash of the file, which finds its images after it has been moved.</param>
    public static string ForContent(string sha256) => Prefix + sha256;
}
