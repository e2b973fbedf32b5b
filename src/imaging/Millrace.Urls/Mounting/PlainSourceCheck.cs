using System.Text.RegularExpressions;
using Millrace.Imaging.Dialects;

namespace Millrace.Urls.Mounting;

/// <summary>Rejects the spellings with which a visitor could give one file any number of cache entries.</summary>
internal static partial class PlainSourceCheck
{
    public static ImageUrlError? Check(ParsedUrl parsed) =>
        parsed.GetSources().Select(Check).FirstOrDefault(error => error is not null);

    private static ImageUrlError? Check(string source) =>
        !RedundantPart().IsMatch(source.Split("://", 2)[^1]) && IsNormalized(source)
            ? null
            : ImageUrlError.Create(
                "source", source.Split('/')[^1], "a source without a query, empty segments or needless escapes");

    // Uri normalizes the host, the port, dot segments and escaped letters.
    private static bool IsNormalized(string source) => !WebUrl.IsWeb(source)
        || (WebUrl.Escape(source) is var escaped && !RedundantWebPart().IsMatch(escaped)
            && Uri.TryCreate(escaped, UriKind.Absolute, out var url) && url.AbsoluteUri == escaped);

    [GeneratedRegex(@"\?|/\.{0,2}/")]
    private static partial Regex RedundantPart();

    [GeneratedRegex("[#;]|%2F|%5C", RegexOptions.IgnoreCase)]
    private static partial Regex RedundantWebPart();
}
