using Millrace.Configuration;
using Millrace.Core.Identity;
using Millrace.Core.Originals;
using Millrace.Core.Purges;
using Millrace.Core.Status;
using Millrace.Hosting.Configuration;
using Millrace.Hosting.Imgproxy;
using Millrace.Hosting.Roles;
using Millrace.Management;
using Millrace.Management.Routes;
using Millrace.Web;

namespace Millrace.Hosting.SingleServer;

/// <summary>
/// Runs the same management service as <c>millrace manage</c> inside the server process. It has its own listener and
/// accepts the data directory's operator secret. It starts before its consumers and stops after them.
/// </summary>
internal sealed class EmbeddedManagement : IAsyncDisposable
{
    private readonly WebApplication _app;

    private EmbeddedManagement(WebApplication app) => _app = app;

    /// <summary>The services of the management application.</summary>
    public IServiceProvider Services => _app.Services;

    /// <summary>The URL at which a process on this machine reaches the admin API.</summary>
    public string Address => GetAddress(_app);

    /// <summary>The in-process feed of tenants and keys for the edge.</summary>
    public IIdentityFeed Feed => Services.GetRequiredService<IIdentityFeed>();

    /// <summary>The in-process feed of cache purges for the edge.</summary>
    public IPurgeFeed Purges => Services.GetRequiredService<IPurgeFeed>();

    /// <summary>The in-process endpoint for the edge's requests about stored originals.</summary>
    public IOriginalsFeed Originals => Services.GetRequiredService<IOriginalsFeed>();

    /// <summary>The in-process receiver of the edge's status reports.</summary>
    public IStatusReceiver Status => Services.GetRequiredService<IStatusReceiver>();

    /// <summary>The site, with its name resolved to an ID.</summary>
    public SiteTenant Site => Services.GetRequiredService<SiteTenant>();

    /// <summary>Opens the database, starts the listener and creates the first tenant if none exists.</summary>
    /// <exception cref="UsageException">The management settings are invalid.</exception>
    public static async Task<EmbeddedManagement> StartAsync(
        ServeArguments arguments, DataDirectory folder, CancellationToken cancellationToken)
    {
        List<string> settings = [];
        if (arguments.SettingsFile is { } file) settings.Add(file.FullName);
        if (File.Exists(folder.SettingsPath)) settings.Add(folder.SettingsPath);
        var overrides = GetDirectorySettings(folder);
        arguments.AddUrlSettings(overrides);
        if (arguments.AdminUrls is { } urls) overrides[AdminListenerOptions.UrlsSetting] = urls;
        var builder = ManagementHost.Compose(new AdminListenerOptions().Urls, settings, overrides, arguments.JsonLog);
        builder.Services.AddSettings<AdminListenerOptions>();
        if (builder.Configuration[AdminListenerOptions.UrlsSetting] is { } chosen) builder.WebHost.UseUrls(chosen);
        builder.Services.AddSingleton<IHostLifetime, OuterHostLifetime>();
        ServerDefaults.Apply(builder, isOpen: false);
        // The Kestrel section describes the public listener.
        builder.WebHost.ConfigureKestrel(server => server.Configure());
        if (Settings.Validate(builder.Services) is { Count: > 0 } failures)
            throw new UsageException(failures);
        var app = builder.Build();
        try
        {
            ConsoleHosting.AcceptCalls(app);
            app.MapManagement();
            await RoleHost.StartAsync(app, cancellationToken);
            await Seeding.RunAsync(app.Services, folder.FirstKey, cancellationToken);
            await ResolveSiteAsync(app.Services, cancellationToken);
            folder.WriteManagementUrl(GetAddress(app));
            return new EmbeddedManagement(app);
        }
        catch
        {
            // Background services report a crash if they are disposed while they run.
            if (app.Lifetime.ApplicationStarted.IsCancellationRequested) await app.StopAsync(CancellationToken.None);
            await app.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    // The edge knows tenants only by their IDs.
    private static async Task ResolveSiteAsync(IServiceProvider services, CancellationToken cancellationToken)
    {
        var site = services.GetRequiredService<SiteTenant>();
        if (site.Id is not { } name) return;
        var found = await services.GetRequiredService<TenantNames>().ResolveAsync(name, cancellationToken);
        site.Id = found.Error switch
        {
            null => found.Value,
            { Code: ManagementErrorCode.NotFound } => throw new UsageException(
                $"{UrlRules.SiteSetting}: no account has the name or ID '{name}'. The account of a new server is named "
                + "'first'. To see all names, start without this setting, and run 'millrace tenants list'."),
            var error => throw new UsageException($"{UrlRules.SiteSetting}: {error.Message}"),
        };
    }

    private static string GetAddress(WebApplication app) => Loopback.ToLocalUrl(RoleHost.GetListenUrls(app).First());

    private static Dictionary<string, string?> GetDirectorySettings(DataDirectory folder)
    {
        Directory.CreateDirectory(folder.ManagementPath);
        return new()
        {
            ["Management:Store:File"] = Path.Combine(folder.ManagementPath, "management.db"),
            ["Management:Store:SealFile"] = Path.Combine(folder.ManagementPath, "management.seal"),
            ["Management:Callers:OwnerFile"] = folder.SecretPath,
            ["Storage:Files:Folder"] = folder.ObjectsPath,
            ["Ledger:Sqlite:Folder"] = folder.LedgerPath,
            // No drain delay is needed, because management stops after the edge, its only remaining client.
            ["Management:Serving:DrainDelay"] = "00:00:00",
        };
    }
}
