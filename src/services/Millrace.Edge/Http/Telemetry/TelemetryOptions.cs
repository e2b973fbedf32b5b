using System.ComponentModel.DataAnnotations;

namespace Millrace.Edge.Http.Telemetry;

/// <summary>Settings for metrics and request logging. Configuration section: <c>Telemetry</c>.</summary>
public sealed record TelemetryOptions : IValidatableObject
{
    public const string Section = "Telemetry";

    /// <summary>
    /// Semicolon-separated URLs of a dedicated metrics listener, for example <c>http://10.0.0.5:9001</c>. If set,
    /// metrics are served only there. The <c>--metrics-urls</c> option overrides this setting. Default: empty, which
    /// serves <c>/metrics</c> on the main listener, with broker addresses redacted if that listener serves clients.
    /// </summary>
    public string MetricsUrls { get; init; } = "";

    /// <summary>
    /// Prefix of the metrics that <c>millrace imgproxy</c> provides under imgproxy's names. For example, <c>img</c>
    /// gives <c>img_requests_total</c>. Default: none.
    /// </summary>
    [RegularExpression(
        "[A-Za-z][A-Za-z0-9_.-]{0,99}",
        ErrorMessage = "{0} must start with a letter, and have at most 100 letters, digits, underscores or hyphens")]
    public string ImgproxyNamespace { get; init; } = "";

    /// <summary>
    /// Fraction of successful requests that are logged. Rejected and failed requests are not subject to sampling.
    /// Range: 0 to 1. Default: 1.
    /// </summary>
    [Range(0.0, 1.0)] public double SuccessShare { get; init; } = 1;

    /// <summary>
    /// Maximum number of request log entries per second, so that a flood of requests cannot fill the disk. The limit
    /// applies separately to successes, client errors and server errors. Further requests are counted in a single entry
    /// (event 3091). Range: 1 to 100,000. Default: 1,000.
    /// </summary>
    [Range(1, 100_000)] public int LinesPerSecondMax { get; init; } = 1_000;

    /// <summary>
    /// The requests whose log entry includes the source and the client's address: <c>None</c>, <c>Failures</c> or
    /// <c>All</c>. The source's query and credentials are removed, but its path can also contain a secret. Default:
    /// <c>None</c>, or <c>Failures</c> for <c>millrace imgproxy</c>.
    /// </summary>
    [EnumDataType(typeof(RequestSelection))] public RequestSelection RequestDetails { get; init; }

    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext) =>
        from url in Addresses
        where !Uri.TryCreate(url, UriKind.Absolute, out var address) || address.Scheme != Uri.UriSchemeHttp
        select new ValidationResult(
            $"MetricsUrls: '{url}' is not a valid HTTP URL. Use a URL such as http://127.0.0.1:9001.");

    internal IReadOnlyList<string> Addresses =>
        MetricsUrls.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}

/// <summary>Selects requests by their outcome.</summary>
public enum RequestSelection
{
    None,
    Failures,
    All,
}
