using Millrace.Imaging.Text;

namespace Millrace.Imaging.Transforms;

/// <summary>A strict parser for query strings (application/x-www-form-urlencoded).</summary>
internal static class QueryStringParser
{
    /// <summary>
    /// Splits a query string into undecoded name-value pairs. A leading '?' and empty parts are skipped. A part without
    /// '=' has an empty value.
    /// </summary>
    public static IEnumerable<KeyValuePair<string, string>> Split(string query)
    {
        foreach (var part in query[(query.StartsWith('?') ? 1 : 0)..].Split('&', StringSplitOptions.RemoveEmptyEntries))
        {
            var equals = part.IndexOf('=', StringComparison.Ordinal);
            yield return equals < 0 ? new(part, "") : new(part[..equals], part[(equals + 1)..]);
        }
    }

    /// <summary>
    /// Decodes percent escapes and '+'. Returns null if an escape is malformed or the result is not valid UTF-8.
    /// </summary>
    public static string? Decode(string text) => PercentEncoding.Decode(text.Replace('+', ' '));
}
