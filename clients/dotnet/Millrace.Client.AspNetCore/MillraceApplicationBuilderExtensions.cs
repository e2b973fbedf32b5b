using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Millrace.Client.AspNetCore;

/// <summary>Adds the middleware that replaces ImageSharp.Web.</summary>
public static class MillraceApplicationBuilderExtensions
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    // The lifetime lets a long-running site notice DNS changes.
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromMinutes(2);

    /// <summary>
    /// Sends requests such as <c>/media/photo.jpg?width=300</c> to Millrace, if the rest of the pipeline would serve
    /// that file to the visitor. Call this method before <c>UseStaticFiles</c>, <c>UseRouting</c> and any cache.
    /// </summary>
    /// <param name="app">The site's pipeline.</param>
    /// <param name="url">Where Millrace serves the <c>imagesharp</c> dialect, with any tenant or path prefix.</param>
    /// <param name="configure">Changes the default options.</param>
    /// <exception cref="ArgumentException">The URL is not an HTTP or HTTPS URL.</exception>
    public static IApplicationBuilder UseMillrace(
        this IApplicationBuilder app, string? url, Action<MillraceMiddlewareOptions>? configure = null)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out var server) || server.Scheme is not ("http" or "https"))
            throw new ArgumentException("Pass the URL of Millrace, such as http://127.0.0.1:8080.", nameof(url));
        var options = new MillraceMiddlewareOptions();
        configure?.Invoke(options);
        var http = new HttpClient(new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseCookies = false,
            ConnectTimeout = ConnectTimeout,
            PooledConnectionLifetime = ConnectionLifetime,
        })
        { Timeout = options.Timeout };
        if (options.Secret is { Length: > 0 } secret) http.DefaultRequestHeaders.Authorization = new("Bearer", secret);
        var services = app.ApplicationServices;
        var stopped = services.GetService<IHostApplicationLifetime>()?.ApplicationStopped;
        stopped?.Register(http.Dispose);
        var proxy = new ImageProxy(http, server, services.GetRequiredService<ILogger<ImageProxy>>());
        var order = new PipelineOrder(
            MillraceMiddleware.IsImageRequest, services.GetRequiredService<ILogger<PipelineOrder>>());
        if (services.GetService<DiagnosticListener>() is { } host) stopped?.Register(order.Watch(host).Dispose);
        return app.Use(next => new MillraceMiddleware(next, proxy, order, [.. options.ExternalPaths]).InvokeAsync);
    }
}
