using System.Text.RegularExpressions;

namespace Millrace.Imaging.Dialects;

/// <summary>Normalizes the URLs of sources in the server's directory.</summary>
public static partial class LocalUrl
{
    public const string Scheme = "local://";

    /// <summary>
    /// Removes the <c>./</c> segments of a local URL, which the file system ignores. Any other URL is unchanged,
    /// because a dot is an ordinary name in a bucket.
    /// </summary>
    public static string RemoveDotSegments(string source) =>
        source.StartsWith(Scheme, StringComparison.Ordinal) ? DotSegment().Replace(source, "") : source;

    [GeneratedRegex(@"(?<=/)\./")]
    private static partial Regex DotSegment();
}
