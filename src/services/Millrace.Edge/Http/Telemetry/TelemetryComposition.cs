using System.Diagnostics.Metrics;
using System.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OpenTelemetry;
using OpenTelemetry.Logs;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace Millrace.Edge.Http.Telemetry;

/// <summary>
/// Telemetry of a whole process: metrics to be scraped; logs, traces and metrics to be sent where the operator says.
/// </summary>
public static class TelemetryComposition
{
    /// <summary>Where metrics are answered.</summary>
    internal const string MetricsPath = "/metrics";

    private const string EveryMillrace = "Millrace.*";
    private const string NodesSetting = "Queue:Rabbit:Nodes";

    private static readonly double[] SecondsBounds =
        [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 1800];

    private const string SharedEndpoint = "OTEL_EXPORTER_OTLP_ENDPOINT";
    private const string TracesEndpoint = "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT";
    private const string MetricsEndpoint = "OTEL_EXPORTER_OTLP_METRICS_ENDPOINT";
    private const string LogsEndpoint = "OTEL_EXPORTER_OTLP_LOGS_ENDPOINT";

    /// <summary>
    /// Collects the meters of ASP.NET Core, the runtime and every <c>Millrace.*</c>. By OTLP it sends metrics, traces
    /// and the log, each while OTEL_EXPORTER_OTLP_ENDPOINT or an endpoint of its own is set. OTEL_SERVICE_NAME and
    /// OTEL_RESOURCE_ATTRIBUTES go before what is said here. Options come from the section <c>Telemetry</c>.
    /// </summary>
    /// <param name="services">The host's.</param>
    /// <param name="configuration">Its settings, complete.</param>
    /// <param name="role">What the process is, as <c>edge</c>: part of its <c>service.name</c>.</param>
    public static IServiceCollection AddMillraceTelemetry(
        this IServiceCollection services, IConfiguration configuration, string role = "edge")
    {
        services.AddTelemetryOptions();
        services.AddHostedService<MetricsServer>();
        var telemetry = services.AddOpenTelemetry()
            .ConfigureResource(resource => resource
                .AddService("millrace-" + role, "millrace", VersionOf(typeof(TelemetryComposition).Assembly))
                .AddEnvironmentVariableDetector())
            .WithMetrics(metrics => metrics
                .AddMeter(EveryMillrace)
                .AddView(BucketsOf)
                .AddAspNetCoreInstrumentation()
                .AddRuntimeInstrumentation()
                .AddPrometheusExporter());
        var (traces, logs) = (IsSet(configuration, TracesEndpoint), IsSet(configuration, LogsEndpoint));
        if (!traces && !logs && !IsSet(configuration, MetricsEndpoint)) return services;
        if (traces) telemetry.WithTracing(tracing => tracing.AddSource(EveryMillrace).AddAspNetCoreInstrumentation());
        // The exporter takes every signal that there is, and would send the log to its default address.
        if (!logs)
        {
            services.AddLogging(
                logging => logging.AddFilter<OpenTelemetryLoggerProvider>(category: null, LogLevel.None));
        }
        services.Configure<OpenTelemetryLoggerOptions>(options => options.IncludeFormattedMessage = true);
        telemetry.UseOtlpExporter();
        return services;
    }

    // The default buckets are made for milliseconds: all that takes less than 5 s would be in the first.
    private static ExplicitBucketHistogramConfiguration? BucketsOf(Instrument instrument) =>
        instrument is Histogram<double> { Unit: "s", Advice: null }
            && instrument.Meter.Name.StartsWith("Millrace.", StringComparison.Ordinal)
            ? new ExplicitBucketHistogramConfiguration { Boundaries = SecondsBounds }
            : null;

    private static bool IsSet(IConfiguration configuration, string endpoint) =>
        !string.IsNullOrEmpty(configuration[SharedEndpoint]) || !string.IsNullOrEmpty(configuration[endpoint]);

    /// <summary>
    /// Serves the metrics at <c>/metrics</c> in Prometheus' text format, unless they have a listener of their own.
    /// </summary>
    /// <param name="app">The host.</param>
    /// <param name="isForClients">Whether clients come there, who are told no address of ours.</param>
    /// <returns>Null when they have one.</returns>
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

    /// <summary>Adds <see cref="TelemetryOptions"/>, once.</summary>
    internal static void AddTelemetryOptions(this IServiceCollection services)
    {
        services.AddOptions<TelemetryOptions>().BindConfiguration("Telemetry").ValidateOnStart();
        services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IValidateOptions<TelemetryOptions>, TelemetryOptionsValidator>());
    }

    private static string VersionOf(Assembly assembly) =>
        assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;
}
