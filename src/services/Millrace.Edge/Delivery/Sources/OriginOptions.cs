using System.Text.RegularExpressions;
using Millrace.Imaging.Dialects;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>The headers and credentials to send to the HTTP sources under one URL prefix.</summary>
public sealed record OriginOptions
{
    /// <summary>
    /// URL prefix of the sources, for example <c>https://assets.example.com/private/</c>. The scheme, host and port
    /// must match exactly, and the path matches whole segments. Wildcards are not supported. Required.
    /// </summary>
    public string Prefix { get; init; } = "";

    /// <summary>Value of the <c>User-Agent</c> header. Default: <c>Millrace</c>.</summary>
    public string? UserAgent { get; init; }

    /// <summary>User name for HTTP Basic authentication. Default: none.</summary>
    public string? UserName { get; init; }

    /// <summary>Password for HTTP Basic authentication. Requires <c>UserName</c>. Default: none.</summary>
    public string? Password { get; init; }

    /// <summary>Token to send as <c>Authorization: Bearer</c>, instead of a user name. Default: none.</summary>
    public string? Token { get; init; }

    /// <summary>Additional request headers, each in the form <c>Name: value</c>. Default: none.</summary>
    public IReadOnlyList<string> Headers { get; init; } = [];

    /// <summary>
    /// Tenants whose image URLs and jobs also use this entry. These tenants can read every image under the prefix that
    /// their allowed sources cover. Default: none (only the server's own image URLs use the entry).
    /// </summary>
    public IReadOnlyList<string> Tenants { get; init; } = [];

    /// <summary>Returns only the prefix, because the other values can be secrets.</summary>
    public override string ToString() => Prefix;
}

/// <summary>Validates <see cref="SourceOptions.Origins"/>. Messages never contain the values.</summary>
internal static partial class OriginOptionsValidator
{
    public static IEnumerable<string> FindErrors(IEnumerable<OriginOptions> origins) => origins.SelectMany(
        (origin, index) => FindErrors(origin).Select(error => $"{SourceOptions.Section}:Origins:{index}:{error}"));

    private static IEnumerable<string> FindErrors(OriginOptions origin)
    {
        if (!IsPrefix(origin.Prefix))
            yield return "Prefix must be a valid http or https URL without credentials, wildcards or a query.";
        if (!IsPrintable(origin.UserAgent)) yield return "UserAgent must contain only printable ASCII characters.";
        if (!IsPrintable(origin.Token)) yield return "Token must contain only printable ASCII characters.";
        if (origin is { Password: not null, UserName: null }) yield return "Password requires UserName.";
        if (origin is { Token: not null, UserName: not null }) yield return "Token cannot be combined with UserName.";
        if (!origin.Headers.All(Header().IsMatch))
        {
            yield return "Headers must have the form 'Name: value' in printable ASCII, and cannot set Host, Range, "
                + "Connection, Transfer-Encoding, Content-* or If-*.";
        }
    }

    private static bool IsPrefix(string prefix) =>
        WebUrl.IsWeb(prefix) && !prefix.AsSpan().ContainsAny("*?#")
        && Uri.TryCreate(prefix, UriKind.Absolute, out var url) && url.UserInfo.Length == 0
        && url.GetAsciiHost().Length > 0;

    private static bool IsPrintable(string? text) => !text.AsSpan().ContainsAnyExceptInRange(' ', '~');

    [GeneratedRegex(
        @"^(?!(?i:host|range|connection|transfer-encoding|content-[^:]*|if-[^:]*):)[A-Za-z0-9_.-]+:[ -~]*\z")]
    private static partial Regex Header();
}
