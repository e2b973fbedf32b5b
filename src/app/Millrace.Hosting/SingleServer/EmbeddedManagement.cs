using Millrace.Core.Identity;
using Millrace.Hosting.Roles;
using Millrace.Management;
using Millrace.Web;

namespace Millrace.Hosting.SingleServer;

/// <summary>
/// Management in the same process: the same code as <c>millrace manage</c>, on a listener of its own on loopback, for
/// whom the folder's secret is known to. It starts before whoever asks it, and stops after.
/// </summary>
internal sealed class EmbeddedManagement : IAsyncDisposable
{
    private const string Urls = "http://127.0.0.1:0";
    private readonly WebApplication _app;

    private EmbeddedManagement(WebApplication app) => _app = app;

    /// <summary>What it is made of.</summary>
    public IServiceProvider Services => _app.Services;

    /// <summary>What edges follow; here a method call.</summary>
    public IIdentityFeed Feed => Services.GetRequiredService<IIdentityFeed>();

    /// <summary>Opens the database, listens, and makes the first tenant where there is none.</summary>
    /// <exception cref="SettingsException">Its settings cannot be used.</exception>
    public static async Task<EmbeddedManagement> StartAsync(
        ServeArguments arguments, DataFolder folder, CancellationToken cancellationToken)
    {
        List<string> settings = [];
        if (arguments.SettingsFile is { } file) settings.Add(file.FullName);
        if (File.Exists(folder.SettingsPath)) settings.Add(folder.SettingsPath);
        var builder = ManagementHost.Compose(Urls, settings, FromFolder(folder), arguments.JsonLog);
        builder.Services.AddSingleton<IHostLifetime, OuterHostLifetime>();
        if (Settings.Failures(builder.Services) is { Count: > 0 } failures)
            throw new SettingsException(failures);
        var app = builder.Build();
        try
        {
            app.MapManagement();
            await app.StartAsync(cancellationToken);
            await Seeding.RunAsync(app.Services, folder.FirstKey, cancellationToken);
            folder.TellManagement(RoleHost.Addresses(app).First());
            return new EmbeddedManagement(app);
        }
        catch
        {
            await app.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    private static Dictionary<string, string?> FromFolder(DataFolder folder)
    {
        Directory.CreateDirectory(folder.ManagementPath);
        return new()
        {
            ["Management:Store:File"] = Path.Combine(folder.ManagementPath, "management.db"),
            ["Management:Store:SealFile"] = Path.Combine(folder.ManagementPath, "management.seal"),
            ["Management:Callers:OwnerFile"] = folder.SecretPath,
            // It is stopped after the edge, which alone asks it then.
            ["Management:Serving:DrainDelay"] = "00:00:00",
        };
    }
}
