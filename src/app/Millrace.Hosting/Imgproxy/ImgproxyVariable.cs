using System.Globalization;
using Millrace.Imaging.Formats;

namespace Millrace.Hosting.Imgproxy;

/// <summary>A supported imgproxy environment variable.</summary>
/// <param name="Name">The variable name without the <c>IMGPROXY_</c> prefix.</param>
/// <param name="Settings">
/// Maps the variable's value, given all variables, to settings. A <c>#</c> in a key represents the next list index.
/// </param>
internal sealed record ImgproxyVariable(
    string Name, Func<string, IReadOnlyDictionary<string, string>, IEnumerable<(string Key, string Value)>> Settings)
{
    /// <summary>The setting to which several variables append default processing options.</summary>
    public const string Defaults = UrlOptions.Section + ":Defaults";

    private const string Url = UrlOptions.Section;
    private const string Sources = "Pictures:Sources";
    private const string WatermarkSection = "Pictures:Watermark";
    private const string Avif = "avif";
    private const string Webp = "webp";

    // The order matters: variables that append to the same list setting do so in this order.
    private static readonly ImgproxyVariable[] Table =
    [
        List("KEY", "Pictures:SigningPairs:#:Key"),
        List("SALT", "Pictures:SigningPairs:#:Salt"),
        Text("SIGNATURE_SIZE", "Pictures:SignatureSize"),
        List("TRUSTED_SIGNATURES", "Pictures:TrustedSignatures:#"),
        Seconds("TTL", "Pictures:Ttl"),
        Switch("CACHE_CONTROL_PASSTHROUGH", "Pictures:PassCacheControl"),
        Switch("SET_CANONICAL_HEADER", "Pictures:LinkCanonical"),
        Switch("ENABLE_CLIENT_HINTS", "Pictures:ClientHints"),
        Text("ALLOW_ORIGIN", "Pictures:AllowOrigins:#"),
        Text("FALLBACK_IMAGE_URL", "Pictures:Fallback"),
        Text("WATERMARK_PATH", WatermarkSection + ":Path"),
        Text("WATERMARK_URL", WatermarkSection + ":Source"),
        Text("WATERMARK_DATA", WatermarkSection + ":Data"),
        Text("WATERMARK_OPACITY", Url + ":WatermarkOpacity"),
        Switch("ALLOW_SECURITY_OPTIONS", Url + ":AllowLimits"),
        Text("PATH_PREFIX", Url + ":PathPrefix"),
        Text("BASE_URL", Url + ":BaseUrl"),
        List("URL_REPLACEMENTS", Url + ":Replacements:#", ';'),
        Text("SOURCE_URL_ENCRYPTION_KEY", Url + ":SourceKey"),
        new("PRESETS", (value, all) => value.Split(all.GetValueOrDefault("PRESETS_SEPARATOR", ","))
            .Select(preset => (Url + ":Presets:#", preset.Trim()))),
        new("PRESETS_SEPARATOR", (_, _) => []),
        new("PRESETS_PATH", (value, _) => File.ReadLines(value).Select(line => line.Trim())
            .Where(line => line.Length > 0 && line[0] != '#').Select(line => (Url + ":Presets:#", line))),
        Switch("ONLY_PRESETS", Url + ":OnlyPresets"),
        List("ALLOWED_PROCESSING_OPTIONS", Url + ":AllowedOptions:#"),
        Format("ENFORCE_AVIF", Avif, isEnforced: true),
        Format("AUTO_AVIF", Avif),
        Format("ENABLE_AVIF_DETECTION", Avif),
        Format("ENFORCE_WEBP", Webp, isEnforced: true),
        Format("AUTO_WEBP", Webp),
        Format("ENABLE_WEBP_DETECTION", Webp),
        new("QUALITY", (value, _) => [(Defaults, "fq:jpeg:" + value)]),
        new("FORMAT_QUALITY", (value, _) => MapQualities(value)),
        Field("JPEG_PROGRESSIVE", "jpgo", 0),
        Field("JPEG_NO_SUBSAMPLE", "jpgo", 1),
        Field("JPEG_TRELLIS_QUANT", "jpgo", 2),
        Field("JPEG_OVERSHOOT_DERINGING", "jpgo", 3),
        Field("JPEG_OPTIMIZE_SCANS", "jpgo", 4),
        new("JPEG_QUANT_TABLE", (value, _) => [(Defaults, "jpgo::::::" + value)]),
        Field("PNG_INTERLACED", "pngo", 0),
        Field("PNG_QUANTIZE", "pngo", 1),
        new("PNG_QUANTIZATION_COLORS", (value, _) => [(Defaults, "pngo:::" + value)]),
        new("WEBP_COMPRESSION", (value, _) => [(Defaults, "webpo:" + value)]),
        Option("STRIP_METADATA", "sm"),
        Option("KEEP_COPYRIGHT", "kcr"),
        Option("STRIP_COLOR_PROFILE", "scp"),
        Option("AUTO_ROTATE", "ar"),
        Option("RETURN_ATTACHMENT", "att"),
        new("MAX_ANIMATION_FRAMES", (value, _) => [(Defaults, "maf:" + value)]),
        new("SKIP_PROCESSING_FORMATS", (value, _) => MapSkippedFormats(value)),
        Text("LOCAL_FILESYSTEM_ROOT", Sources + ":Folder"),
        List("ALLOWED_SOURCES", Sources + ":Allowed:#"),
        Seconds("DOWNLOAD_TIMEOUT", Sources + ":Timeout"),
        new("USE_S3", (value, all) => IsTrue(value) ? MapBuckets(all) : []),
        new("S3_ALLOWED_BUCKETS", (_, _) => []),
        Text("S3_REGION", Sources + ":S3:Region"),
        Text("S3_ENDPOINT", Sources + ":S3:Endpoint"),
        Switch("S3_ENDPOINT_USE_PATH_STYLE", Sources + ":S3:PathStyle"),
        new("MAX_SRC_RESOLUTION",
            (value, _) => [("Limits:PixelsMax", ParseInteger(value, "MAX_SRC_RESOLUTION", 1_000_000))]),
        new("MAX_SRC_FILE_SIZE", (value, _) => value == "0" ? [] : [("Limits:BytesMax", value)]),
        new("WORKERS", (value, _) => MapKernels(value)),
        // The legacy name of WORKERS. Used only if WORKERS is not set.
        new("CONCURRENCY", (value, all) => all.ContainsKey("WORKERS") ? [] : MapKernels(value)),
        new("BIND", (_, _) => []),
        new("NETWORK", (_, _) => []),
        // Accepted without a warning: ETag and Last-Modified are always enabled, and no license is needed.
        new("USE_ETAG", (_, _) => []),
        new("USE_LAST_MODIFIED", (_, _) => []),
        new("LICENSE_KEY", (_, _) => []),
    ];

    private static readonly Dictionary<string, string> Descriptions = new(StringComparer.Ordinal)
    {
        ["KEY"] = "Comma-separated hexadecimal keys for URL signatures. Each key needs a matching salt.",
        ["SALT"] = "Comma-separated hexadecimal salts for URL signatures, in the same order as the keys.",
        ["SIGNATURE_SIZE"] = "Number of bytes to which signatures are truncated. Range: 1 to 32. Default: 32.",
        ["TRUSTED_SIGNATURES"] = "Comma-separated signatures that are accepted without verification.",
        ["TTL"] = "Time in seconds for which browsers and CDNs can cache an image. Default: one year.",
        ["CACHE_CONTROL_PASSTHROUGH"] =
            "Whether to forward the source's Cache-Control header instead of using the TTL. Default: false.",
        ["SET_CANONICAL_HEADER"] = "Whether responses include a canonical link to the source URL. Default: false.",
        ["ENABLE_CLIENT_HINTS"] =
            "Whether the Sec-CH-Width and Sec-CH-DPR request headers set the image size. Default: false.",
        ["ALLOW_ORIGIN"] =
            "Origin that is allowed to read responses through CORS, or * for all origins. Default: none.",
        ["FALLBACK_IMAGE_URL"] = "Source URL of the image to serve when the requested image is unavailable.",
        ["WATERMARK_PATH"] = "Path of the default watermark image file.",
        ["WATERMARK_URL"] = "Source URL of the default watermark image.",
        ["WATERMARK_DATA"] = "Default watermark image, encoded in Base64.",
        ["WATERMARK_OPACITY"] =
            "Factor by which the opacity of every watermark is multiplied. Range: 0 to 1. Default: 1.",
        ["ALLOW_SECURITY_OPTIONS"] =
            "Whether URLs can set source limits such as max_src_resolution. The server's limits still apply. "
            + "Default: false.",
        ["PATH_PREFIX"] = "Path prefix that precedes the signature in image URLs, for example /images.",
        ["BASE_URL"] = "Prefix added to each source URL that does not already start with it.",
        ["URL_REPLACEMENTS"] =
            "Semicolon-separated rules that rewrite the start of source URLs. Each rule has the format "
            + "PATTERN=REPLACEMENT.",
        ["SOURCE_URL_ENCRYPTION_KEY"] = "Key for encrypted source URLs: 32, 48 or 64 hexadecimal digits.",
        ["PRESETS"] = "Presets in the format NAME=OPTIONS, separated by IMGPROXY_PRESETS_SEPARATOR.",
        ["PRESETS_SEPARATOR"] = "Separator between the entries of IMGPROXY_PRESETS. Default: a comma.",
        ["PRESETS_PATH"] =
            "Path of a file with one preset per line. Blank lines and lines that start with # are ignored.",
        ["ONLY_PRESETS"] = "Whether URLs contain only preset names instead of processing options. Default: false.",
        ["ALLOWED_PROCESSING_OPTIONS"] =
            "Comma-separated processing options that URLs can use. Presets are not restricted. Default: all "
            + "options.",
        ["ENFORCE_AVIF"] =
            "Whether to serve AVIF to browsers that accept it, even if the URL specifies another format. Default: "
            + "false.",
        ["AUTO_AVIF"] =
            "Whether to serve AVIF to browsers that accept it if the URL specifies no format. Default: false.",
        ["ENABLE_AVIF_DETECTION"] = "Legacy name of IMGPROXY_AUTO_AVIF.",
        ["ENFORCE_WEBP"] =
            "Whether to serve WebP to browsers that accept it, even if the URL specifies another format. Default: "
            + "false.",
        ["AUTO_WEBP"] =
            "Whether to serve WebP to browsers that accept it if the URL specifies no format. Default: false.",
        ["ENABLE_WEBP_DETECTION"] = "Legacy name of IMGPROXY_AUTO_WEBP.",
        ["QUALITY"] = "Default quality of JPEG output. Use IMGPROXY_FORMAT_QUALITY for other formats.",
        ["FORMAT_QUALITY"] =
            "Default quality per format, for example jpeg=80,avif=50. Unsupported formats are ignored.",
        ["JPEG_PROGRESSIVE"] = "Whether JPEG output is progressive.",
        ["JPEG_NO_SUBSAMPLE"] = "Whether to disable chroma subsampling in JPEG output.",
        ["JPEG_TRELLIS_QUANT"] = "Whether to use trellis quantization for JPEG output.",
        ["JPEG_OVERSHOOT_DERINGING"] = "Whether to use overshoot deringing for JPEG output.",
        ["JPEG_OPTIMIZE_SCANS"] = "Whether to optimize the scans of progressive JPEG output.",
        ["JPEG_QUANT_TABLE"] = "Quantization table for JPEG output. Range: 0 to 8.",
        ["PNG_INTERLACED"] = "Whether PNG output is interlaced.",
        ["PNG_QUANTIZE"] = "Whether PNG output is reduced to a color palette.",
        ["PNG_QUANTIZATION_COLORS"] =
            "Number of colors for quantized PNG output. Range: 2 to 256. The resulting palette has 2, 4, 16 or 256 "
            + "colors.",
        ["WEBP_COMPRESSION"] = "Compression mode of WebP output: lossy, near_lossless or lossless.",
        ["STRIP_METADATA"] = "Whether to remove EXIF, XMP and IPTC metadata from the output.",
        ["KEEP_COPYRIGHT"] = "Whether to preserve the copyright and artist fields when metadata is removed.",
        ["STRIP_COLOR_PROFILE"] = "Whether to convert the output to sRGB and remove its color profile.",
        ["AUTO_ROTATE"] = "Whether to rotate images according to their EXIF orientation.",
        ["RETURN_ATTACHMENT"] =
            "Whether images are served as attachments, which browsers download instead of displaying.",
        ["MAX_ANIMATION_FRAMES"] = "Maximum number of animation frames to keep. The server's own frame limit still "
            + "applies.",
        ["SKIP_PROCESSING_FORMATS"] =
            "Comma-separated source formats that are served unprocessed when the output format would be the same.",
        ["LOCAL_FILESYSTEM_ROOT"] = "Directory that local:/// source URLs refer to.",
        ["ALLOWED_SOURCES"] =
            "Comma-separated prefixes of allowed source URLs. * matches any characters except a slash. Default: all "
            + "public addresses and the configured image directories and buckets.",
        ["DOWNLOAD_TIMEOUT"] = "Timeout in seconds for downloading a source image. Maximum: 120. Default: 15.",
        ["USE_S3"] = "Whether s3://BUCKET/KEY source URLs are enabled. Default: false.",
        ["S3_ALLOWED_BUCKETS"] =
            "Comma-separated buckets that source URLs can use. Requires IMGPROXY_USE_S3. Default: all buckets that "
            + "the credentials can access.",
        ["S3_REGION"] = "Region for which S3 requests are signed. Default: AWS_REGION or us-east-1.",
        ["S3_ENDPOINT"] = "URL of an S3-compatible service. Default: Amazon S3.",
        ["S3_ENDPOINT_USE_PATH_STYLE"] =
            "Whether S3 requests put the bucket in the path instead of the host name. Default: true.",
        ["MAX_SRC_RESOLUTION"] = "Maximum resolution of a source image, in megapixels.",
        ["MAX_SRC_FILE_SIZE"] = "Maximum size of a source image, in bytes. If the value is 0, Millrace's default limit "
            + "applies.",
        ["WORKERS"] = "Number of concurrent conversions. Default: the number of CPUs plus one.",
        ["CONCURRENCY"] = "Legacy name of IMGPROXY_WORKERS. Ignored if that variable is set.",
        ["BIND"] = "Address to listen on (HOST:PORT, :PORT or a Unix socket path). The --urls option takes precedence.",
        ["NETWORK"] = "Network type of IMGPROXY_BIND: tcp or unix. Default: tcp.",
        ["USE_ETAG"] = "Accepted but has no effect. ETag support is always enabled.",
        ["USE_LAST_MODIFIED"] = "Accepted but has no effect. Last-Modified support is always enabled.",
        ["LICENSE_KEY"] = "Accepted but has no effect. Millrace needs no license key.",
    };

    private static readonly Dictionary<string, string> Hints = new(StringComparer.Ordinal)
    {
        ["SECRET"] = " Any client that can reach the server can request signed URLs. Allow connections only from your "
            + "proxy.",
        ["ALLOW_LOOPBACK_SOURCE_ADDRESSES"] = NetworksHint,
        ["ALLOW_LINK_LOCAL_SOURCE_ADDRESSES"] = NetworksHint,
        ["ALLOW_PRIVATE_SOURCE_ADDRESSES"] = NetworksHint,
        ["TIMEOUT"] = " See Edge:Convert in docs/reference/settings.md.",
        ["LOG_FORMAT"] = " Use --log json.",
        ["PROMETHEUS_BIND"] = " Metrics are served at /metrics. Use --metrics-urls for a separate listener.",
    };

    private const string NetworksHint = " List the networks in Outbound:AllowedNetworks, for example 10.0.0.0/8.";

    /// <summary>The description of the variable for the reference documentation.</summary>
    public string Description => Descriptions[Name];

    /// <summary>All supported variables.</summary>
    public static IReadOnlyList<ImgproxyVariable> All => Table;

    /// <summary>The unsupported variables for which <see cref="GetHint"/> has advice.</summary>
    public static IEnumerable<string> NamesWithHint => Hints.Keys;

    /// <summary>Determines whether a variable is supported.</summary>
    public static bool IsKnown(string name) => Array.Exists(Table, variable => variable.Name == name);

    /// <summary>Returns advice for an unsupported variable, or an empty string if there is none.</summary>
    public static string GetHint(string name) => Hints.GetValueOrDefault(name, "");

    private static ImgproxyVariable Text(string name, string key) => new(name, (value, _) => [(key, value)]);

    private static ImgproxyVariable List(string name, string key, char separator = ',') =>
        new(name, (value, _) => value.Split(separator, StringSplitOptions.TrimEntries).Select(item => (key, item)));

    private static ImgproxyVariable Switch(string name, string key) =>
        new(name, (value, _) => [(key, IsTrue(value) ? "true" : "false")]);

    private static ImgproxyVariable Seconds(string name, string key) => new(name, (value, _) =>
        [(key, TimeSpan.FromSeconds(long.Parse(ParseInteger(value, name), CultureInfo.InvariantCulture)).ToString())]);

    private static ImgproxyVariable Option(string name, string option) => Field(name, option, 0);

    // Defines a variable that sets one argument of a processing option. The preceding arguments are left empty so that
    // they keep their current values.
    private static ImgproxyVariable Field(string name, string option, int place) =>
        new(name, (value, _) => [(Defaults, $"{option}:{new string(':', place)}{(IsTrue(value) ? 1 : 0)}")]);

    private static ImgproxyVariable Format(string name, string format, bool isEnforced = false) =>
        new(name, (value, _) => !IsTrue(value) ? []
            : isEnforced ? [(Url + ":AutoFormats:#", format), (Url + ":EnforcedFormats:#", format)]
            : [(Url + ":AutoFormats:#", format)]);

    private static bool IsTrue(string value) => value is "1" or "t" or "T" or "true" or "TRUE" or "True";

    private static string ParseInteger(string value, string name, long factor = 1) =>
        decimal.TryParse(value, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number)
            && number < int.MaxValue
            ? ((long)(number * factor)).ToString(CultureInfo.InvariantCulture)
            : throw new InvalidDataException($"IMGPROXY_{name}: '{value}' is not a valid number.");

    // Skips unsupported output formats. URLs that request them are rejected, so they need no quality setting.
    private static IEnumerable<(string Key, string Value)> MapQualities(string value) =>
        from pair in value.Split(',', StringSplitOptions.TrimEntries)
        let parts = pair.Split('=')
        where ImageFormats.Parse(parts[0]) is not null
        select (Defaults, "fq:" + string.Join(':', parts));

    private static IEnumerable<(string Key, string Value)> MapSkippedFormats(string value)
    {
        var all = string.Join(':', value.Split(',', StringSplitOptions.TrimEntries)
            .Where(name => ImageFormats.Parse(name) is not null));
        return all.Length == 0 ? [] : [(Defaults, "skp:" + all)];
    }

    private static IEnumerable<(string Key, string Value)> MapKernels(string value) =>
        [("Worker:Pool:Kernels", value), ("Edge:Admission:Lanes", value)];

    private static IEnumerable<(string Key, string Value)> MapBuckets(IReadOnlyDictionary<string, string> all) =>
        all.GetValueOrDefault("S3_ALLOWED_BUCKETS", "*").Split(',', StringSplitOptions.TrimEntries)
            .Select(bucket => (Sources + ":S3:Buckets:#", bucket));
}
