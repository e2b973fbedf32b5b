using Millrace.Edge.Conversion;
using Millrace.Worker.Pool;
using static Millrace.Hosting.Imgproxy.VariableMaps;

namespace Millrace.Hosting.Imgproxy;

/// <summary>imgproxy's variables for listeners, limits, response headers and logs.</summary>
internal static class ServerVariables
{
    private const string Serving = "Edge:Serving:";
    private const int ConnectionsMin = 10_000;
    private const int ConnectionsMax = 1_000_000;

    public static IReadOnlyList<ImgproxyVariable> All { get; } =
    [
        new("BIND", MapBind,
            "Address to listen on (HOST:PORT, :PORT or a Unix socket path). The --urls option of serve and edge "
            + "takes precedence."),
        new("NETWORK", None, "Network type of IMGPROXY_BIND: tcp, tcp4, tcp6 or unix. Default: tcp."),
        new("PROMETHEUS_BIND", MapMetricsBind,
            "Address of a separate listener for metrics (HOST:PORT or :PORT). Only the imgproxy command provides "
            + "imgproxy's metric names."),
        new("PROMETHEUS_NAMESPACE", Text("Telemetry:ImgproxyNamespace"),
            "Prefix of the metrics that have imgproxy's names. Default: none."),
        new("HEALTH_CHECK_PATH", UrlPath("Edge:Health:Path"),
            "Additional path of the liveness check. Like /health, it is served with and without the path prefix."),
        new("SECRET", Text("Pictures:Secret"),
            "Token that every image request must send as 'Authorization: Bearer TOKEN'. Default: none."),
        new("TIMEOUT", Seconds("Edge:Convert:RequestTimeout", 1, 600),
            "Timeout in seconds for a conversion, excluding the download. Capped at 600. Default: 30."),
        new("WRITE_TIMEOUT", Unless("TIMEOUT", Seconds("Edge:Convert:RequestTimeout", 1, 600)),
            "Legacy name of IMGPROXY_TIMEOUT."),
        new("READ_REQUEST_TIMEOUT", Seconds(Serving + "HeadersTimeout", 1, 300),
            "Timeout in seconds for receiving the request headers. Capped at 300. Default: 10."),
        new("READ_TIMEOUT", Unless("READ_REQUEST_TIMEOUT", Seconds(Serving + "HeadersTimeout", 1, 300)),
            "Legacy name of IMGPROXY_READ_REQUEST_TIMEOUT."),
        new("KEEP_ALIVE_TIMEOUT", Seconds(Serving + "KeepAliveTimeout", 1, 86_400),
            "Time in seconds for which an idle client connection stays open. 0 is treated as 1. Default: 130."),
        new("GRACEFUL_STOP_TIMEOUT", Seconds(Serving + "DrainTimeout", 0, 600),
            "Time in seconds that shutdown waits for requests in flight. Capped at 600. Default: 30."),
        new("MAX_CLIENTS", MapClients,
            "Maximum number of client connections, or 0 for no limit. Values below the default of 10,000 have no "
            + "effect, because requests wait for a worker instead of a connection."),
        new("WORKERS", MapKernels,
            "Number of concurrent conversions. Default: up to the number of CPUs plus one, as the memory allows."),
        new("CONCURRENCY", Unless("WORKERS", MapKernels),
            "Legacy name of IMGPROXY_WORKERS. Ignored if that variable is set."),
        new("REQUESTS_QUEUE_SIZE", MapQueueSize,
            "Maximum number of requests that wait for a conversion. If the value is 0, Millrace's default limit "
            + "applies."),
        new("TTL", Seconds("Pictures:Ttl", 0, 3_650 * 86_400),
            "Time in seconds for which browsers and CDNs can cache an image. Default: one year."),
        new("CACHE_CONTROL_PASSTHROUGH", Switch("Pictures:PassCacheControl"),
            "Whether to forward the source's Cache-Control header instead of using the TTL. Default: false."),
        new("SET_CANONICAL_HEADER", Switch("Pictures:LinkCanonical"),
            "Whether responses include a canonical link to the source URL. Default: false."),
        new("ENABLE_CLIENT_HINTS", Switch("Pictures:ClientHints"),
            "Whether the Sec-CH-Width and Sec-CH-DPR request headers set the image size. Default: false."),
        new("ENABLE_DEBUG_HEADERS", Switch("Pictures:DebugHeaders"),
            "Whether X-Origin-* and X-Result-* response headers report the sizes of the images. Default: false."),
        new("ALLOW_ORIGIN", MapOrigins,
            "Comma-separated origins that are allowed to read responses through CORS, or * for all origins. "
            + "Default: none."),
        new("USE_ETAG", None, "Accepted but has no effect. ETag support is always enabled."),
        new("ETAG_BUSTER", (value, _) => [("Edge:Convert:Build", $"{new ConvertOptions().Build} {value}")],
            "Text that is included in the ETag of every converted image, so that a new value invalidates them all."),
        new("USE_LAST_MODIFIED", Switch(UrlOptions.Section + ":AlwaysLastModified"),
            "Whether Last-Modified is also sent for URLs to which presets or default options apply. Other URLs "
            + "always have this header."),
        new("LOG_FORMAT", MapLogFormat,
            "Log format: json or gcp for JSON, pretty or structured for text. The --log option takes precedence."),
        new("LOG_LEVEL", MapLogLevel, "Minimum log level: error, warn, info or debug. Default: info."),
        new("LICENSE_KEY", None,
            "Millrace needs no license key. If this variable is set, the imgproxy command serves /info URLs, as "
            + "imgproxy Pro does."),
    ];

    /// <summary>Returns whether a value of <c>IMGPROXY_LOG_FORMAT</c> selects JSON.</summary>
    public static bool IsJson(string? format) => format is "json" or "gcp";

    private static IEnumerable<(string, string)> MapBind(string value, Variables all) =>
        [("urls", ListenAddress.ToUrl(value, all.Find("NETWORK")))];

    private static IEnumerable<(string, string)> MapMetricsBind(string value, Variables all)
    {
        // Without a port, Kestrel would listen on port 80 of all interfaces.
        if (value.Split(':') is not [_, .., var port] || !ushort.TryParse(port, out _))
            throw new FormatException($"'{value}' has no port. Use HOST:PORT or :PORT.");
        return [("Telemetry:MetricsUrls", ListenAddress.ToUrl(value, network: null))];
    }

    private static IEnumerable<(string, string)> MapClients(string value, Variables all)
    {
        var count = ParseNumber(value, ConnectionsMax);
        return [(Serving + "ConnectionsMax", Format(count == 0 ? ConnectionsMax : Math.Max(count, ConnectionsMin)))];
    }

    private static IEnumerable<(string, string)> MapKernels(string value, Variables all) =>
        [("Worker:Pool:Kernels", value), ("Edge:Admission:Lanes", value)];

    // Millrace's limit also counts the requests that are being converted.
    private static IEnumerable<(string, string)> MapQueueSize(string value, Variables all)
    {
        var waiting = ParseNumber(value, 90_000);
        var running = all.Workers ?? new KernelPoolOptions().KernelsMax;
        return waiting == 0 ? [] : [("Edge:Admission:RequestsMax", Format(waiting + running))];
    }

    private static IEnumerable<(string, string)> MapOrigins(string value, Variables all) =>
        Split(value).Select(origin => ("Pictures:AllowOrigins:#", origin.TrimEnd('/')));

    private static IEnumerable<(string, string)> MapLogFormat(string value, Variables all) =>
        [("Logging:Console:FormatterName", IsJson(value) ? "json" : "simple")];

    private static IEnumerable<(string, string)> MapLogLevel(string value, Variables all)
    {
        var level = value.ToUpperInvariant() switch
        {
            "PANIC" or "FATAL" => LogLevel.Critical,
            "ERROR" => LogLevel.Error,
            "WARN" or "WARNING" => LogLevel.Warning,
            "INFO" => LogLevel.Information,
            "DEBUG" or "TRACE" => LogLevel.Debug,
            _ => throw new FormatException($"'{value}' is not a log level. Use error, warn, info or debug."),
        };
        return [("Logging:LogLevel:Default", level.ToString())];
    }
}
