using System.Diagnostics.Metrics;
using System.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Configuration;
using OpenTelemetry;
using OpenTelemetry.Logs;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace Millrace.Edge.Http.Telemetry;

/// <summary>
/// Configures telemetry for a process: a Prometheus scraping endpoint, and optional OTLP export of logs, traces and
/// metrics.
/// </summary>
public static class TelemetryComposition
{
    /// <summary>The path of the metrics endpoint.</summary>
    internal const string MetricsPath = "/metrics";

    private const string MillraceSources = "Millrace.*";
    private const string NodesSetting = "Queue:Rabbit:Nodes";

    private static readonly double[] SecondsBounds =
        [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 1800];

    private const string SharedEndpoint = "OTEL_EXPORTER_OTLP_ENDPOINT";
    private const string TracesEndpoint = "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT";
    private const string MetricsEndpoint = "OTEL_EXPORTER_OTLP_METRICS_ENDPOINT";
    private const string LogsEndpoint = "OTEL_EXPORTER_OTLP_LOGS_ENDPOINT";

    /// <summary>
    /// Collects the ASP.NET Core, runtime and <c>Millrace.*</c> meters. Metrics, traces and logs are each exported over
    /// OTLP if OTEL_EXPORTER_OTLP_ENDPOINT or the signal's own endpoint is set. OTEL_SERVICE_NAME and
    /// OTEL_RESOURCE_ATTRIBUTES override the resource attributes set here. Options are read from the <c>Telemetry</c>
    /// section.
    /// </summary>
    /// <param name="configuration">The host's fully built configuration.</param>
    /// <param name="role">
    /// The role of the process, such as <c>edge</c>, which becomes part of <c>service.name</c>.
    /// </param>
    public static IServiceCollection AddMillraceTelemetry(
        this IServiceCollection services, IConfiguration configuration, string role = "edge")
    {
        services.AddTelemetryOptions();
        services.AddSingleton<MetricsServer>();
        services.AddHostedService(provider => provider.GetRequiredService<MetricsServer>());
        var telemetry = services.AddOpenTelemetry()
            .ConfigureResource(resource => resource
                .AddService("millrace-" + role, "millrace", GetVersion(typeof(TelemetryComposition).Assembly))
                .AddEnvironmentVariableDetector())
            .WithMetrics(metrics => metrics
                .AddMeter(MillraceSources)
                .AddView(GetBuckets)
                .AddAspNetCoreInstrumentation()
                .AddRuntimeInstrumentation()
                .AddPrometheusExporter());
        if (!ExportsOtlp(configuration)) return services;
        var (traces, logs) = (IsSet(configuration, TracesEndpoint), IsSet(configuration, LogsEndpoint));
        if (traces) telemetry.WithTracing(tracing => tracing.AddSource(MillraceSources).AddAspNetCoreInstrumentation());
        // The exporter handles all signals and would otherwise send logs to its default endpoint.
        if (!logs)
        {
            services.AddLogging(
                logging => logging.AddFilter<OpenTelemetryLoggerProvider>(category: null, LogLevel.None));
        }
        services.Configure<OpenTelemetryLoggerOptions>(options => options.IncludeFormattedMessage = true);
        telemetry.UseOtlpExporter();
        return services;
    }

    /// <summary>Returns whether a dedicated metrics listener or an OTLP endpoint is configured.</summary>
    public static bool HasOwnDestination(IConfiguration configuration) => ExportsOtlp(configuration)
        || !string.IsNullOrEmpty(configuration[$"{TelemetryOptions.Section}:{nameof(TelemetryOptions.MetricsUrls)}"]);

    /// <summary>
    /// Creates the meter provider, if telemetry is registered. Call this before creating other services, because
    /// counters record an initial 0 on creation, which a later listener would miss.
    /// </summary>
    public static void StartCollectingMetrics(this IServiceProvider services) => services.GetService<MetricsServer>();

    private static bool ExportsOtlp(IConfiguration configuration) => IsSet(configuration, TracesEndpoint)
        || IsSet(configuration, LogsEndpoint) || IsSet(configuration, MetricsEndpoint);

    // The default buckets assume milliseconds, so every duration below 5 s would fall into the first bucket.
    private static ExplicitBucketHistogramConfiguration? GetBuckets(Instrument instrument) =>
        instrument is Histogram<double> { Unit: "s", Advice: null }
            && instrument.Meter.Name.StartsWith("Millrace.", StringComparison.Ordinal)
            ? new ExplicitBucketHistogramConfiguration { Boundaries = SecondsBounds }
            : null;

    private static bool IsSet(IConfiguration configuration, string endpoint) =>
        !string.IsNullOrEmpty(configuration[SharedEndpoint]) || !string.IsNullOrEmpty(configuration[endpoint]);

    /// <summary>
    /// Serves metrics at <c>/metrics</c> in the Prometheus text format, unless a dedicated metrics listener is
    /// configured.
    /// </summary>
    /// <param name="isForClients">
    /// Whether clients can reach this listener, in which case internal addresses are redacted.
    /// </param>
    /// <returns>The endpoint, or null if a dedicated listener is configured.</returns>
    public static IEndpointConventionBuilder? MapMillraceTelemetry(this WebApplication app, bool isForClients = false)
    {
        if (app.Services.GetRequiredService<IOptions<TelemetryOptions>>().Value.Addresses.Count > 0) return null;
        var nodes = app.Configuration.GetSection(NodesSetting).GetChildren().Select(node => node.Value ?? "");
        var hiding = new PublicMetrics([.. nodes]);
        return app.MapPrometheusScrapingEndpoint(
            MetricsPath, meterProvider: null,
            configureBranchedPipeline: branch =>
            {
                if (isForClients) branch.Use(next => context => hiding.HandleAsync(context, next));
            },
            optionsName: null).DisableHttpMetrics().AllowAnonymous();
    }

    /// <summary>Registers <see cref="TelemetryOptions"/>. Safe to call more than once.</summary>
    internal static void AddTelemetryOptions(this IServiceCollection services)
    {
        services.AddSettings<TelemetryOptions>();
    }

    private static string GetVersion(Assembly assembly) =>
        assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;
}
