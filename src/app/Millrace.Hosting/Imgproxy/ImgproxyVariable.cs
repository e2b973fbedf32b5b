using System.Globalization;
using Millrace.Imaging.Formats;

namespace Millrace.Hosting.Imgproxy;

/// <summary>A variable that is honoured, by its name without <c>IMGPROXY_</c>.</summary>
/// <param name="Name">The name.</param>
/// <param name="Settings">
/// The settings that a value stands for, given all variables; a hash sign in a key is the next place of a list.
/// </param>
internal sealed record ImgproxyVariable(
    string Name, Func<string, IReadOnlyDictionary<string, string>, IEnumerable<(string Key, string Value)>> Settings)
{
    /// <summary>The setting that several variables add options to.</summary>
    public const string Defaults = UrlOptions.Section + ":Defaults";

    private const string Url = UrlOptions.Section;
    private const string Sources = "Pictures:Sources";
    private const string Mark = "Pictures:Watermark";
    private const string Avif = "avif";
    private const string Webp = "webp";

    // In the order in which settings that meet in a list are to stand there.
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
        Text("WATERMARK_PATH", Mark + ":Path"),
        Text("WATERMARK_URL", Mark + ":Source"),
        Text("WATERMARK_DATA", Mark + ":Data"),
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
        new("FORMAT_QUALITY", (value, _) => Qualities(value)),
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
        new("SKIP_PROCESSING_FORMATS", (value, _) => Skipped(value)),
        Text("LOCAL_FILESYSTEM_ROOT", Sources + ":Folder"),
        List("ALLOWED_SOURCES", Sources + ":Allowed:#"),
        Seconds("DOWNLOAD_TIMEOUT", Sources + ":Timeout"),
        new("USE_S3", (value, all) => IsTrue(value) ? Buckets(all) : []),
        new("S3_ALLOWED_BUCKETS", (_, _) => []),
        Text("S3_REGION", Sources + ":S3:Region"),
        Text("S3_ENDPOINT", Sources + ":S3:Endpoint"),
        Switch("S3_ENDPOINT_USE_PATH_STYLE", Sources + ":S3:PathStyle"),
        new("MAX_SRC_RESOLUTION", (value, _) => [("Limits:PixelsMax", Whole(value, "MAX_SRC_RESOLUTION", 1_000_000))]),
        new("MAX_SRC_FILE_SIZE", (value, _) => value == "0" ? [] : [("Limits:BytesMax", value)]),
        new("WORKERS", (value, _) => Kernels(value)),
        // Its older name, which holds where the other is not set.
        new("CONCURRENCY", (value, all) => all.ContainsKey("WORKERS") ? [] : Kernels(value)),
        new("BIND", (_, _) => []),
        new("NETWORK", (_, _) => []),
        // Always so here.
        new("USE_ETAG", (_, _) => []),
        new("USE_LAST_MODIFIED", (_, _) => []),
        new("LICENSE_KEY", (_, _) => []),
    ];

    private static readonly Dictionary<string, string> Hints = new(StringComparer.Ordinal)
    {
        ["SECRET"] = " Whoever reaches the server may ask for pictures with a signature: let only your proxy reach it.",
        ["ALLOW_LOOPBACK_SOURCE_ADDRESSES"] = NetworksHint,
        ["ALLOW_LINK_LOCAL_SOURCE_ADDRESSES"] = NetworksHint,
        ["ALLOW_PRIVATE_SOURCE_ADDRESSES"] = NetworksHint,
        ["TIMEOUT"] = " See Edge:Convert in docs/operations.md.",
        ["LOG_FORMAT"] = " Use --log json.",
        ["PROMETHEUS_BIND"] = " Metrics are at /metrics.",
    };

    private const string NetworksHint = " Name the networks in Outbound:AllowedNetworks, for example 10.0.0.0/8.";

    /// <summary>All of them.</summary>
    public static IReadOnlyList<ImgproxyVariable> All => Table;

    /// <summary>Whether one is honoured.</summary>
    public static bool IsKnown(string name) => Array.Exists(Table, variable => variable.Name == name);

    /// <summary>What to do in place of one that is not; empty where there is no advice.</summary>
    public static string Hint(string name) => Hints.GetValueOrDefault(name, "");

    private static ImgproxyVariable Text(string name, string key) => new(name, (value, _) => [(key, value)]);

    private static ImgproxyVariable List(string name, string key, char separator = ',') =>
        new(name, (value, _) => value.Split(separator, StringSplitOptions.TrimEntries).Select(item => (key, item)));

    private static ImgproxyVariable Switch(string name, string key) =>
        new(name, (value, _) => [(key, IsTrue(value) ? "true" : "false")]);

    private static ImgproxyVariable Seconds(string name, string key) => new(name, (value, _) =>
        [(key, TimeSpan.FromSeconds(long.Parse(Whole(value, name), CultureInfo.InvariantCulture)).ToString())]);

    private static ImgproxyVariable Option(string name, string option) => Field(name, option, 0);

    // One of an option's arguments; those that are left empty stay as they are.
    private static ImgproxyVariable Field(string name, string option, int place) =>
        new(name, (value, _) => [(Defaults, $"{option}:{new string(':', place)}{(IsTrue(value) ? 1 : 0)}")]);

    private static ImgproxyVariable Format(string name, string format, bool isEnforced = false) =>
        new(name, (value, _) => !IsTrue(value) ? []
            : isEnforced ? [(Url + ":AutoFormats:#", format), (Url + ":EnforcedFormats:#", format)]
            : [(Url + ":AutoFormats:#", format)]);

    private static bool IsTrue(string value) => value is "1" or "t" or "T" or "true" or "TRUE" or "True";

    private static string Whole(string value, string name, long factor = 1) =>
        decimal.TryParse(value, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number)
            && number < int.MaxValue
            ? ((long)(number * factor)).ToString(CultureInfo.InvariantCulture)
            : throw new InvalidDataException($"IMGPROXY_{name}: '{value}' is no number.");

    // Formats that are not written here are refused by URL, and need no quality.
    private static IEnumerable<(string Key, string Value)> Qualities(string value) =>
        from pair in value.Split(',', StringSplitOptions.TrimEntries)
        let parts = pair.Split('=')
        where ImageFormats.Parse(parts[0]) is not null
        select (Defaults, "fq:" + string.Join(':', parts));

    private static IEnumerable<(string Key, string Value)> Skipped(string value)
    {
        var all = string.Join(':', value.Split(',', StringSplitOptions.TrimEntries)
            .Where(name => ImageFormats.Parse(name) is not null));
        return all.Length == 0 ? [] : [(Defaults, "skp:" + all)];
    }

    private static IEnumerable<(string Key, string Value)> Kernels(string value) =>
        [("Worker:Pool:Kernels", value), ("Edge:Admission:Lanes", value)];

    private static IEnumerable<(string Key, string Value)> Buckets(IReadOnlyDictionary<string, string> all) =>
        all.GetValueOrDefault("S3_ALLOWED_BUCKETS", "*").Split(',', StringSplitOptions.TrimEntries)
            .Select(bucket => (Sources + ":S3:Buckets:#", bucket));
}
