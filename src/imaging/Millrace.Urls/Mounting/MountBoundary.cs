using System.IO.Enumeration;

namespace Millrace.Urls.Mounting;

/// <summary>Finds the sources that a mount names in its base URL and its list.</summary>
public static class MountBoundary
{
    public const string AllOriginals = "original:///";

    /// <summary>Returns the listed prefixes, and the base URL unless one of them names a part of it.</summary>
    internal static IReadOnlyList<string> GetPrefixes(DialectMount mount, string baseUrl)
    {
        var listed = mount.Settings.Sources;
        if (baseUrl.Length == 0) return listed;
        var prefix = ToPrefix(baseUrl);
        return listed.Any(source => NamesPart(source, prefix)) ? listed : [.. listed, prefix];
    }

    /// <summary>Returns null for an empty list, which would allow every source.</summary>
    internal static SourceAllowList? ToList(IReadOnlyList<string> prefixes) =>
        prefixes.Count == 0 ? null : new(prefixes);

    public static bool IsOriginal(string source) => source.StartsWith("original:", StringComparison.Ordinal);

    // imgproxy's base URL is plain text, which can end inside a name or a query, as in get?file=.
    private static string ToPrefix(string baseUrl)
    {
        var prefix = char.IsLetterOrDigit(baseUrl[^1]) ? baseUrl + "/" : baseUrl;
        return SourceAllowList.Normalize(prefix);
    }

    // Returns whether a source pattern, whose * matches within one segment, lies inside a directory URL.
    private static bool NamesPart(string source, string directory)
    {
        var (patterns, segments) = (source.Split('/'), directory.Split('/')[..^1]);
        return patterns.Length > segments.Length && segments.Zip(patterns).All(
            pair => FileSystemName.MatchesSimpleExpression(pair.Second, pair.First) || pair.First == pair.Second);
    }
}
