using Millrace.Imaging.Dialects;
using Millrace.Imaging.Text;

namespace Millrace.Urls;

/// <summary>Resolves a path on a site, such as <c>/photos/a%20b.jpg?v=2</c>, to a source URL.</summary>
internal static class RelativeSource
{
    /// <summary>
    /// Appends a percent-encoded path to the base URL. For a directory or a bucket, the path is decoded and its query
    /// is dropped, as a static file server would do. Returns null if there is no base URL or the path is malformed.
    /// </summary>
    public static string? Resolve(ReadOnlySpan<char> path, string baseUrl)
    {
        if (path.StartsWith('/')) path = path[1..];
        var end = WebUrl.IsWeb(baseUrl) ? path.IndexOf('#') : path.IndexOfAny('?', '#');
        if (end >= 0) path = path[..end];
        var name = WebUrl.IsWeb(baseUrl) ? path.ToString() : PercentEncoding.Decode(path);
        if (baseUrl.Length == 0 || name is null || name.Any(char.IsControl)) return null;
        return baseUrl.EndsWith('/') ? baseUrl + name : $"{baseUrl}/{name}";
    }
}
