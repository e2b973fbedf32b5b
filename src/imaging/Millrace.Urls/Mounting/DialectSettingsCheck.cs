using Millrace.Imaging.Dialects;
using Millrace.Imaging.Formats;

namespace Millrace.Urls.Mounting;

/// <summary>Validates the dialects of a server or a tenant. Each method returns the first error, or null.</summary>
public static class DialectSettingsCheck
{
    private const int TtlDaysMax = 3_650;

    /// <summary>Paths with these prefixes are never image URLs, even if no route matches them.</summary>
    public static IReadOnlyList<string> ReservedPrefixes { get; } =
        ["/v1/", "/health/", "/docs/", "/openapi/", "/metrics/"];

    /// <summary>Checks each entry, and that no two entries compete for the same URLs.</summary>
    public static string? Check(IReadOnlyList<DialectSettings> all) =>
        all.Select(Check).FirstOrDefault(error => error is not null)
        ?? all.GroupBy(each => (each.Host ?? "", each.PathPrefix ?? "", UrlDialects.Find(each.Name)!.FixedPath))
            .Where(rivals => rivals.Count() > 1)
            .Select(rivals => $"The dialects {string.Join(" and ", rivals)} match the same URLs. Give each its own "
                + "path prefix or host name.")
            .FirstOrDefault();

    internal static string? Check(DialectSettings settings)
    {
        if (UrlDialects.Find(settings.Name) is not { } dialect)
            return $"'{settings.Name}' is not a dialect. Use one of {string.Join(", ", UrlDialects.Names)}.";
        var error = CheckPrefix(settings.PathPrefix) ?? CheckHost(settings.Host) ?? CheckSources(settings)
            ?? CheckOutput(settings) ?? CheckMaxSize(settings, dialect) ?? CheckOptions(settings.Options)
            ?? CheckIgnored(settings.IgnoreOptions) ?? CheckSigning(settings, dialect);
        return error is null ? null : $"The dialect {settings.Name} is invalid: {error}";
    }

    private static string? CheckSigning(DialectSettings settings, IUrlDialect dialect) =>
        CheckKey(settings.Key, dialect) ?? CheckLength(settings.SignatureLength);

    private static string? CheckPrefix(string? prefix)
    {
        if (string.IsNullOrEmpty(prefix)) return null;
        if (prefix[0] != '/' || !prefix[1..].Split('/').All(IsSegment))
        {
            return $"the path prefix '{prefix}' must start with a slash and must not end with one. Use only letters, "
                + "digits and the characters -._~ between slashes.";
        }
        return ReservedPrefixes.Append("/t/").Any(
            reserved => (prefix + "/").StartsWith(reserved, StringComparison.OrdinalIgnoreCase))
            ? $"the path prefix '{prefix}' is reserved by Millrace. Choose another."
            : null;
    }

    private static bool IsSegment(string text) => text is not ("" or "." or "..")
        && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '.' or '_' or '~');

    private static string? CheckHost(string? host) =>
        string.IsNullOrEmpty(host) || host.All(
            letter => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter) || letter is '-' or '.')
            ? null
            : $"the host '{host}' must be a lowercase host name without a scheme or port, such as img.example.com.";

    private static string? CheckSources(DialectSettings settings)
    {
        if (settings.BaseUrl is { Length: > 0 } url && (!IsPrefix(url) || url.AsSpan().ContainsAny("*?#")))
            return $"the base URL '{url}' must be an absolute URL without a query, such as https://www.example.com/.";
        return settings.Sources.Where(source => !IsPrefix(source))
            .Select(source => $"the source '{source}' must be a URL prefix, such as https://*.example.com/photos/.")
            .FirstOrDefault();
    }

    private static bool IsPrefix(string? url) =>
        url?.Split("://", 2) is [{ Length: > 0 } scheme, { Length: > 0 }] && scheme.All(char.IsAsciiLetterOrDigit)
        && !url.Any(char.IsControl);

    private static string? CheckOutput(DialectSettings settings)
    {
        if (settings.Sizes.Where(size => SizePattern.Parse(size) is null).ToList() is [var invalid, ..])
            return $"'{invalid}' is not a size. Use {SizePattern.Syntax}.";
        if (settings.Qualities.Any(quality => quality is < 1 or > 100)) return "each quality must be from 1 to 100.";
        if (settings.AutoFormats.Where(name => ImageFormats.Parse(name) is null).ToList() is [var format, ..])
            return $"'{format}' is not a supported format. Use avif or webp.";
        return settings.Ttl is { TotalDays: < 0 or > TtlDaysMax } ? "the TTL must be from 0 to 10 years." : null;
    }

    private static string? CheckMaxSize(DialectSettings settings, IUrlDialect dialect)
    {
        if (settings is { MaxWidth: 0, MaxHeight: 0 }) return null;
        if (dialect is not ImageSharp.ImageSharpDialect)
            return "only imagesharp has a maximum width and height. List the allowed sizes instead.";
        return settings is { MaxWidth: < 0 } or { MaxHeight: < 0 }
            ? "the maximum width and height must be positive, or 0 for no maximum."
            : null;
    }

    private static string? CheckOptions(IReadOnlyList<string> options) => options
        .Where(option => option is null || !IsSegment(option.Split('=')[0]))
        .Select(option => $"the option '{option}' must have the form NAME or NAME=VALUE, such as fit=cover.")
        .FirstOrDefault();

    private static string? CheckIgnored(IReadOnlyList<string> names) => names
        .Where(name => name is null || !IsSegment(name))
        .Select(name => $"the ignored option '{name}' must be a name without a value, such as txt.")
        .FirstOrDefault();

    private static string? CheckLength(int length) =>
        length is 0 or (>= 8 and <= 88) ? null : "the signature length must be from 8 to 88, or 0 for no truncation.";

    private static string? CheckKey(string? key, IUrlDialect dialect) =>
        string.IsNullOrEmpty(key) ? null
        : !dialect.HasSignatures ? "it has no signatures, so a key would not protect it. Remove the key."
        : dialect == UrlDialects.Default ? "it needs a key and a salt. Use Pictures:SigningPairs instead of Key."
        : dialect.DecodeKey(key) is not [_, ..] ? "the key must be in Base64, like Umbraco's HMACSecretKey."
        : null;
}
