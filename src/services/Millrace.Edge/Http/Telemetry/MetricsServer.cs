using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Web.Listening;
using OpenTelemetry.Metrics;

namespace Millrace.Edge.Http.Telemetry;

/// <summary>Serves only the metrics on a dedicated listener, if one is configured.</summary>
internal sealed partial class MetricsServer(
    MeterProvider meters, IOptions<TelemetryOptions> options, ILoggerFactory logs, ILogger<MetricsServer> log)
    : IHostedService, IAsyncDisposable
{
    private const int ConnectionsMax = 100;
    private static readonly TimeSpan HeadersTimeout = TimeSpan.FromSeconds(5);

    private WebApplication? _app;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (options.Value.Addresses.Count == 0) return;
        _app = Build();
        await _app.StartAsync(cancellationToken);
        LogListening(string.Join(' ', _app.Urls));
    }

    public Task StopAsync(CancellationToken cancellationToken) =>
        _app?.StopAsync(cancellationToken) ?? Task.CompletedTask;

    public ValueTask DisposeAsync() => _app?.DisposeAsync() ?? ValueTask.CompletedTask;

    private WebApplication Build()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(ConfigureLimits);
        builder.WebHost.UseUrls([.. options.Value.Addresses]);
        ListenerFactory.AddTo(builder.Services);
        builder.Services.AddSingleton(logs);
        builder.Services.AddSingleton<IHostLifetime, OuterHostLifetime>();
        var app = builder.Build();
        // Scrape configurations that were written for imgproxy often request the root.
        app.UseOpenTelemetryPrometheusScrapingEndpoint(
            meters, context => context.Request.Path == TelemetryComposition.MetricsPath || context.Request.Path == "/",
            path: null, configureBranchedPipeline: null, optionsName: null);
        return app;
    }

    private static void ConfigureLimits(KestrelServerOptions server)
    {
        server.AddServerHeader = false;
        server.Limits.MaxConcurrentConnections = ConnectionsMax;
        server.Limits.MaxRequestBodySize = 0;
        server.Limits.RequestHeadersTimeout = HeadersTimeout;
    }

    [LoggerMessage(3092, LogLevel.Information, "Serving metrics only on {Urls}.")]
    private partial void LogListening(string urls);
}
