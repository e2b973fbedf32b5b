using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.WebConsole.Api;
using Millrace.WebConsole.Layout;

namespace Millrace.WebConsole;

/// <summary>
/// Passes the console's requests from the hosting server to a <see cref="ConsoleApplication"/>, which the first such
/// request starts. Until then, neither Blazor nor the component library is loaded.
/// </summary>
public sealed partial class ConsoleHost : IAsyncDisposable
{
    /// <summary>The path of the console on its server.</summary>
    public const string Path = "/console";

    private readonly Lazy<Task<ConsoleApplication?>> _application;
    private readonly ILogger<ConsoleHost> _log;

    /// <param name="services">The services of the hosting server.</param>
    /// <param name="describe">Describes the hosting server. It is called after the server has started.</param>
    /// <param name="closing">
    /// Canceled when the hosting server closes its listener. The console stays available while the server drains,
    /// because a proxy may still send tabs to it.
    /// </param>
    public ConsoleHost(IServiceProvider services, Func<ConsoleEnvironment> describe, CancellationToken closing)
    {
        _log = services.GetRequiredService<ILogger<ConsoleHost>>();
        _application = new(() => Task.Run(() => StartAsync(services, describe, closing)));
    }

    /// <summary>Adds the middleware. It must follow the proxy middleware and precede all other middleware.</summary>
    public void Use(IApplicationBuilder app) => app.Use(next => context =>
        !ClientForwarding.TryApply(context)
        && context.Request.Path.StartsWithSegments(Path, StringComparison.Ordinal, out var rest)
        && SiteMap.Contains(rest, context.Request.Headers.Accept.ToString())
            ? HandleAsync(context, rest)
            : next(context));

    public async ValueTask DisposeAsync()
    {
        if (_application.IsValueCreated && await _application.Value is { } application)
            await application.DisposeAsync();
    }

    private async Task HandleAsync(HttpContext context, PathString rest)
    {
        if (await _application.Value is not { } application)
        {
            await Results.Text("The console could not start. The server's log has the reason.\n", statusCode: 503)
                .ExecuteAsync(context);
            return;
        }
        context.Request.PathBase += Path;
        context.Request.Path = rest;
        await application.HandleAsync(context);
    }

    private async Task<ConsoleApplication?> StartAsync(
        IServiceProvider services, Func<ConsoleEnvironment> describe, CancellationToken closing)
    {
        try
        {
            return await ConsoleApplication.StartAsync(
                describe(), services.GetRequiredService<IOptions<ConsoleOptions>>().Value,
                services.GetRequiredService<ILoggerFactory>(), closing);
        }
#pragma warning disable CA1031 // The hosting server must survive any failure of the console.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            LogStartFailed(exception);
            return null;
        }
    }

    [LoggerMessage(11000, LogLevel.Error, "The web console could not start. The APIs are not affected.")]
    private partial void LogStartFailed(Exception exception);
}
