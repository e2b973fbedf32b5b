using static Millrace.Hosting.Imgproxy.VariableMaps;

namespace Millrace.Hosting.Imgproxy;

/// <summary>imgproxy's variables for the syntax and the signatures of image URLs.</summary>
internal static class UrlVariables
{
    private const string Url = UrlOptions.Section + ":";

    public static IReadOnlyList<ImgproxyVariable> All { get; } =
    [
        new("KEY", List("Pictures:SigningPairs:#:Key"),
            "Comma-separated hexadecimal keys for URL signatures. Each key needs a matching salt."),
        new("SALT", List("Pictures:SigningPairs:#:Salt"),
            "Comma-separated hexadecimal salts for URL signatures, in the same order as the keys."),
        new("SIGNATURE_SIZE", Text("Pictures:SignatureSize"),
            "Number of bytes to which signatures are truncated. Range: 1 to 32. Default: 32."),
        new("TRUSTED_SIGNATURES", List("Pictures:TrustedSignatures:#"),
            "Comma-separated signatures that are accepted without verification."),
        new("PATH_PREFIX", UrlPath(Url + "PathPrefix"),
            "Path prefix that precedes the signature in image URLs, for example /images."),
        new("ARGUMENTS_SEPARATOR", Text(Url + "ArgumentSeparator"),
            "Separator between the arguments of processing options in URLs and presets. Default: a colon."),
        new("BASE_URL", Text(Url + "BaseUrl"), "Prefix added to each source URL that does not already start with it."),
        new("URL_REPLACEMENTS", List(Url + "Replacements:#", ";"),
            "Semicolon-separated rules that rewrite the start of source URLs. Each rule has the format "
            + "PATTERN=REPLACEMENT."),
        new("BASE64_URL_INCLUDES_FILENAME", Switch(Url + "Base64IncludesFileName"),
            "Whether a Base64 or encrypted source is followed by a file name, which is ignored. Default: false."),
        new("SOURCE_URL_ENCRYPTION_KEY", Text(Url + "SourceKey"),
            "Key for encrypted source URLs: 32, 48 or 64 hexadecimal digits."),
        new("PRESETS", MapPresets, "Presets in the format NAME=OPTIONS, separated by IMGPROXY_PRESETS_SEPARATOR."),
        new("PRESETS_SEPARATOR", None, "Separator between the entries of IMGPROXY_PRESETS. Default: a comma."),
        new("PRESETS_PATH", Unless("PRESETS", MapPresets),
            "Path of a file with one preset per line. Blank lines and lines that start with # are ignored."),
        new("ONLY_PRESETS", Switch(Url + "OnlyPresets"),
            "Whether URLs contain only preset names instead of processing options. Default: false."),
        new("ALLOWED_PROCESSING_OPTIONS", List(Url + "AllowedOptions:#"),
            "Comma-separated processing options that URLs can use. Presets are not restricted. Default: all "
            + "options."),
        new("ALLOW_SECURITY_OPTIONS", Switch(Url + "AllowLimits"),
            "Whether URLs can set source limits such as max_src_resolution. The server's limits still apply. "
            + "Default: false."),
    ];

    // Combines PRESETS and PRESETS_PATH. As in imgproxy, the last definition of a name applies.
    private static IEnumerable<(string, string)> MapPresets(string value, Variables all)
    {
        var inline = Split(all.Find("PRESETS") ?? "", all.Find("PRESETS_SEPARATOR") ?? ",");
        var inFile = all.Find("PRESETS_PATH") is { } path ? ReadEntries(path) : [];
        var separator = all.Find("ARGUMENTS_SEPARATOR") ?? ":";
        return inline.Concat(inFile).Where(preset => preset[0] != '#')
            .GroupBy(preset => UrlOptions.SplitPair(preset).Name, StringComparer.Ordinal)
            .Select(same => (Url + "Presets:#", same.Last().Replace(separator, ":", StringComparison.Ordinal)));
    }
}
