using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Millrace.Core.Usage;
using Millrace.Edge.Http.Telemetry;
using Millrace.Hosting.Certificates;
using Millrace.Hosting.Configuration;
using Millrace.Hosting.Logging;
using Millrace.Hosting.Secrets;
using Millrace.Management.Store;
using Millrace.Worker.Kernels;
using Millrace.Worker.Pool;

namespace Millrace.Hosting.Roles;

/// <summary>Runs a role until shutdown and prints startup errors to stderr.</summary>
internal static partial class RoleHost
{
    /// <summary>
    /// Validates the settings, starts the application, prints the ready message and waits for shutdown.
    /// </summary>
    /// <param name="builder">A builder with all of the role's services.</param>
    /// <param name="map">Maps the role's endpoints.</param>
    /// <param name="greeting">Builds the ready message for stdout from the first listen URL.</param>
    /// <param name="firstSecret">A newly generated secret that the ready message shows, if any.</param>
    /// <param name="isOpen">Whether the role accepts requests without API keys.</param>
    /// <returns>An <see cref="ExitCode"/>.</returns>
    public static async Task<int> RunAsync(
        WebApplicationBuilder builder, Action<WebApplication> map, Func<WebApplication, string, string> greeting,
        CancellationToken cancellationToken, FirstSecret? firstSecret = null, bool isOpen = false)
    {
        ServerDefaults.Apply(builder, isOpen);
        Proxies.Add(builder);
        CertificateMetrics.Add(builder);
        if (Settings.Validate(builder.Services) is { Count: > 0 } failures) return Fail([.. failures]);
        using var supervisor = new SystemdNotifier(TimeProvider.System);
        builder.Services.AddSingleton(supervisor);
        await using var app = builder.Build();
        ReadableSecrets.Warn(app.Logger, builder.Configuration.AsEnumerable());
        var given = ConfiguredSetting.Read(builder.Configuration);
        foreach (var file in Settings.FindImplicitFiles(builder.Configuration)) LogImplicitFile(app.Logger, file);
        OtherRolesSettings.Warn(app.Logger, given, builder.Services);
        app.Services.StartCollectingMetrics();
        CertificateMetrics.Observe(app.Services);
        app.Services.GetService<KernelPool>()?.BeginStart();
        Proxies.Use(app);
        map(app);
        app.Lifetime.ApplicationStopping.Register(supervisor.NotifyStopping);
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal =>
        {
            signal.Cancel = true;
            app.Lifetime.StopApplication();
        });
        await StartAsync(app, cancellationToken);
        supervisor.NotifyReady();
        Console.Out.WriteLine(greeting(app, GetListenUrls(app).First()));
        firstSecret?.MarkShown();
        await app.WaitForShutdownAsync(cancellationToken);
        return ExitCode.Done;
    }

    /// <summary>
    /// Runs an operation. If it fails with errors that an operator can fix, prints them to stderr, one per line.
    /// </summary>
    public static async Task<int> GuardAsync(Func<Task<int>> run)
    {
        try
        {
            // Disable dumps before any secrets are loaded into memory.
            MemoryDumps.Disable();
            return await run();
        }
        catch (UsageException exception)
        {
            return Fail([.. exception.Failures]);
        }
        catch (Exception exception) when (CanOperatorFix(exception))
        {
            return Fail(exception.Message);
        }
    }

    /// <summary>Prints error messages to stderr and returns <see cref="ExitCode.Unusable"/>.</summary>
    public static int Fail(params string[] reasons)
    {
        foreach (var reason in reasons) ConsoleLog.Print(LogLevel.Error, reason);
        return ExitCode.Unusable;
    }

    /// <summary>Returns the listen URLs with their actual ports, public URLs first.</summary>
    public static IReadOnlyCollection<string> GetListenUrls(WebApplication app) =>
        [.. app.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses];

    /// <summary>Starts a host, and stops it without reporting a crash if that fails or is canceled.</summary>
    public static async Task StartAsync(WebApplication app, CancellationToken cancellationToken)
    {
        // The host would log a cancellation as a failure if it came before the application is stopping.
        await using var stop = cancellationToken.Register(app.Lifetime.StopApplication);
        try
        {
            await app.StartAsync(CancellationToken.None);
        }
        catch
        {
            // Otherwise, the host logs the cancellation of each running background service as a failure.
            app.Lifetime.StopApplication();
            throw;
        }
    }

    // A method loads the assemblies of all types that it names, and most roles do not need the management service.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static bool CanOperatorFix(Exception exception) =>
        exception is KernelStartException or IOException or UnauthorizedAccessException or InvalidDataException
            or ManagementStoreException or UsageLedgerException or SocketException;

    [LoggerMessage(1082, LogLevel.Information,
        "Reading settings from {Path}. If it belongs to another application, start Millrace in another directory.")]
    private static partial void LogImplicitFile(ILogger log, string path);
}
