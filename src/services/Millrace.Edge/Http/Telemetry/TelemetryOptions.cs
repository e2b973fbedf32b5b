using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Options;

namespace Millrace.Edge.Http.Telemetry;

/// <summary>What a process tells its operators. Configuration section <c>Telemetry</c>.</summary>
public sealed record TelemetryOptions : IValidatableObject
{
    /// <summary>
    /// Where metrics are answered, for example <c>http://10.0.0.5:9001</c>; several divided by semicolons. Then they
    /// are answered nowhere else. Empty, the default: at <c>/metrics</c> of the process's own address, where no metric
    /// names a broker if clients are served there. Also <c>--metrics-urls</c>.
    /// </summary>
    public string MetricsUrls { get; init; } = "";

    /// <summary>
    /// Share of requests that went well of which the log has a line: 0 to 1; default 1. Refused and failed ones all
    /// have one.
    /// </summary>
    [Range(0.0, 1.0)] public double SuccessShare { get; init; } = 1;

    /// <summary>
    /// Lines about requests in a second; further requests are counted in one line (event 3091). 1 to 100,000; default
    /// 1,000: a flood of refused requests must not fill the disk.
    /// </summary>
    [Range(1, 100_000)] public int LinesPerSecondMax { get; init; } = 1_000;

    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext) =>
        from url in Addresses
        where !Uri.TryCreate(url, UriKind.Absolute, out var address) || address.Scheme != Uri.UriSchemeHttp
        select new ValidationResult($"MetricsUrls: '{url}' is no address like http://127.0.0.1:9001.");

    internal IReadOnlyList<string> Addresses =>
        MetricsUrls.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}

/// <summary>Checks <see cref="TelemetryOptions"/> before the host serves.</summary>
[OptionsValidator]
internal sealed partial class TelemetryOptionsValidator : IValidateOptions<TelemetryOptions>;
