using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Components.Endpoints;
using Microsoft.AspNetCore.Components.Server.Circuits;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.FileProviders;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Millrace.WebConsole.Access;
using Millrace.WebConsole.Api;
using Millrace.WebConsole.Assets;
using Millrace.WebConsole.Layout;
using Millrace.WebConsole.Operators;
using Millrace.WebConsole.Originals;
using Millrace.WebConsole.Widgets;
using MudBlazor.Services;

namespace Millrace.WebConsole;

/// <summary>
/// The console as a nested web application. It has its own services and routes but no listener, and it cannot reach
/// the services of the hosting server.
/// </summary>
internal sealed class ConsoleApplication : IAsyncDisposable
{
    private const int MessageBytesMax = 128 * 1024;
    private const int DisconnectedCircuitsMax = 20;

    private readonly WebApplication _app;
    private readonly CancellationTokenRegistration _stopping;
    private RequestDelegate? _pipeline;

    private ConsoleApplication(WebApplication app, CancellationToken stopping)
    {
        _app = app;
        // This closes the WebSockets, which would otherwise delay the shutdown of the hosting server.
        _stopping = stopping.Register(app.Lifetime.StopApplication);
    }

    public static async Task<ConsoleApplication> StartAsync(
        ConsoleEnvironment environment, ConsoleOptions options, ILoggerFactory logs, CancellationToken stopping)
    {
        var builder = WebApplication.CreateEmptyBuilder(new()
        {
            ApplicationName = typeof(ConsoleApplication).Assembly.GetName().Name,
            ContentRootPath = AppContext.BaseDirectory,
            EnvironmentName = Environments.Production,
        });
        builder.Services.AddSingleton(logs).AddSingleton(environment).AddSingleton(options)
            .AddSingleton(TimeProvider.System)
            .AddSingleton<IServer, NestedServer>().AddSingleton<IHostLifetime, NestedServer>();
        AddComponents(builder.Services);
        builder.Services.AddSessions(environment, options);
        builder.Services.AddSingleton<ApiTransport>().AddSingleton<ApiGateway>().AddSingleton<ApiForwarder>()
            .AddSingleton<AssetCatalog>().AddSingleton<Thumbnails>().AddScoped<ConsoleSession>()
            .AddScoped<UndoState>().AddScoped<ErasureTracker>().AddScoped<LibraryHistory>().AddScoped<TenantNames>();
        var application = new ConsoleApplication(builder.Build(), stopping);
        application.Map(options);
        await application._app.StartAsync(stopping);
        return application;
    }

    /// <summary>Handles a request of the hosting server, whose path base must already end with the console's.</summary>
    public async Task HandleAsync(HttpContext context)
    {
        var outer = context.RequestServices;
        await using var scope = _app.Services.CreateAsyncScope();
        context.RequestServices = scope.ServiceProvider;
        context.SetEndpoint(null);
        try
        {
            await _pipeline!(context);
        }
        finally
        {
            context.RequestServices = outer;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.DisposeAsync();
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    private static void AddComponents(IServiceCollection services)
    {
        services.AddRouting();
        services.AddRazorComponents()
            .AddInteractiveServerComponents(server => server.DisconnectedCircuitMaxRetained = DisconnectedCircuitsMax)
            .AddHubOptions(hub => hub.MaximumReceiveMessageSize = MessageBytesMax);
        services.AddScoped<Reconnections>().AddScoped<CircuitHandler>(own => own.GetRequiredService<Reconnections>());
        services.AddMudServices(mud => mud.SnackbarConfiguration.PreventDuplicates = false);
    }

    private void Map(ConsoleOptions options)
    {
        _app.Use(next => _pipeline = next);
        _app.UseMiddleware<BrowserGuard>();
        _app.UseSecureCookies();
        if (options.FindManual() is { } manual) UseManual(manual);
        _app.UseRouting();
        _app.UseAuthentication();
        _app.UseMiddleware<SessionGate>();
        _app.MapGet(SiteMap.AssetsPath + "/{name}", _app.Services.GetRequiredService<AssetCatalog>().ServeAsync)
            .AllowAnonymous();
        _app.Services.GetRequiredService<SignInEndpoints>().Map(_app);
        _app.Services.GetRequiredService<ApiForwarder>().Map(_app, SiteMap.EdgePath, SiteMap.ManagementPath);
        _app.MapGet(SiteMap.ThumbnailsPath + "/{hash}", _app.Services.GetRequiredService<Thumbnails>().ServeAsync);
        // BrowserGuard protects every route against cross-site requests. Compression would leak the secrets on a page.
        var pages = _app.MapRazorComponents<Document>().DisableAntiforgery();
        pages.Finally(RemoveFormPosts);
        pages.AddInteractiveServerRenderMode(server =>
        {
            server.DisableWebSocketCompression = true;
            server.ContentSecurityFrameAncestorsPolicy = null;
        });
    }

    // The manual links to sample settings and scripts, which have no registered media type.
    private void UseManual(string directory) => _app.UseStaticFiles(new StaticFileOptions
    {
        RequestPath = SiteMap.ManualPath,
        FileProvider = new PhysicalFileProvider(directory),
        ServeUnknownFileTypes = true,
        DefaultContentType = "text/plain; charset=utf-8",
    });

    // Pages handle their forms in the circuit. Blazor would also accept POST, and fail on a body that is not a form.
    private static void RemoveFormPosts(EndpointBuilder endpoint)
    {
        if (endpoint.Metadata.OfType<ComponentTypeMetadata>().Any())
            endpoint.Metadata.Add(new HttpMethodMetadata([HttpMethods.Get]));
    }

    /// <summary>Takes the place of the listener and the signal handlers, which belong to the hosting server.</summary>
    private sealed class NestedServer : IServer, IHostLifetime
    {
        public IFeatureCollection Features { get; } = new FeatureCollection();

        public Task StartAsync<TContext>(IHttpApplication<TContext> application, CancellationToken cancellationToken)
            where TContext : notnull => Task.CompletedTask;

        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public void Dispose()
        {
        }
    }
}
