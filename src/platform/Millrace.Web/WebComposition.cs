using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Availability;

namespace Millrace.Web;

/// <summary>The services and middleware that the edge and the management service share.</summary>
public static class WebComposition
{
    private const int HeadersMax = 128;

    /// <summary>Registers the common Kestrel limits, graceful shutdown and error responses.</summary>
    public static void AddWebDefaults<TOptions>(this IServiceCollection services, ProblemWriter problems)
        where TOptions : HttpServerOptions
    {
        services.TryAddSingleton<ResponseCounters>();
        services.AddSingleton(provider => provider.GetRequiredService<IOptions<TOptions>>().Value.GetDrainTimes());
        services.AddSingleton<Draining>();
        services.AddHostedService(provider => provider.GetRequiredService<Draining>());
        services.AddOptions<HostOptions>()
            .Configure<DrainTimes>((host, drain) => host.ShutdownTimeout = drain.Delay + drain.InFlight);
        services.AddOptions<KestrelServerOptions>()
            .Configure<IOptions<TOptions>>((server, options) => ConfigureLimits(server, options.Value));
        // This must precede AddProblemDetails, because the first writer that accepts a problem is used.
        services.AddSingleton<IProblemDetailsWriter>(problems);
        services.AddProblemDetails();
        // Suppress the host's per-request log entries. They contain the full URL and take more time than handling the
        // request. At any level other than None, the host also creates a logging scope and an activity for each
        // request.
        services.AddLogging(logging => logging.AddFilter("Microsoft.AspNetCore.Hosting.Diagnostics", LogLevel.None));
    }

    /// <summary>
    /// Adds the middleware for availability counting, request IDs, security headers, draining, error responses and
    /// default-deny authorization.
    /// </summary>
    /// <param name="classifier">Classifies the final responses as clients receive them.</param>
    /// <param name="pagePath">The path of the interactive API page, which is allowed to run scripts.</param>
    public static void UseWebDefaults(this WebApplication app, IResponseClassifier classifier, PathString pagePath)
    {
        var tally = app.Services.GetRequiredService<ResponseCounters>().GetCounter(classifier.Service);
        var time = app.Services.GetRequiredService<TimeProvider>();
        var draining = app.Services.GetRequiredService<Draining>();
        app.Use(next => context => CountAsync(context, next, classifier, tally));
        app.Use(next => context =>
        {
            context.TraceIdentifier = Guid.CreateVersion7(time.GetUtcNow()).ToString();
            context.Response.Headers[ProblemWriter.JobHeader] = context.TraceIdentifier;
            ClientRequestId.Echo(context);
            SecurityHeaders.Set(context, context.Request.Path.StartsWithSegments(pagePath));
            return draining.HandleAsync(context, next);
        });
        app.UseExceptionHandler();
        app.UseStatusCodePages();
        app.Use(next => context => DefaultDeny.HandleAsync(context, next));
    }

    private static void ConfigureLimits(KestrelServerOptions server, HttpServerOptions options)
    {
        server.AddServerHeader = false;
        // Browsers send other applications' cookies in any encoding. This encoding replaces invalid bytes.
        server.RequestHeaderEncodingSelector = _ => Encoding.UTF8;
        var limits = server.Limits;
        limits.MaxConcurrentConnections = options.ConnectionsMax;
        limits.KeepAliveTimeout = options.KeepAliveTimeout;
        limits.RequestHeadersTimeout = options.HeadersTimeout;
        limits.MaxRequestHeaderCount = HeadersMax;
        limits.MinRequestBodyDataRate = new(options.BytesPerSecondMin, options.RateGrace);
        limits.MinResponseDataRate = new(options.BytesPerSecondMin, options.RateGrace);
    }

    private static async Task CountAsync(
        HttpContext context, RequestDelegate next, IResponseClassifier classifier, ResponseCounter tally)
    {
        var (endpoint, hasEnded) = (context.GetEndpoint(), false);
        try
        {
            await next(context);
            hasEnded = true;
        }
        finally
        {
            if (classifier.Classify(context, endpoint, hasEnded) is { } kind) tally.Count(kind);
        }
    }
}
