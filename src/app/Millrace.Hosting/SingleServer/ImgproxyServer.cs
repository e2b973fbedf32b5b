using Millrace.Core.WorkerProtocol;
using Millrace.Edge;
using Millrace.Edge.Dispatch;
using Millrace.Edge.Http.Telemetry;
using Millrace.Hosting.Configuration;
using Millrace.Hosting.Imgproxy;
using Millrace.Hosting.Logging;
using Millrace.Hosting.Roles;
using Millrace.Queue.Sqlite;
using Millrace.Worker;
using Millrace.Worker.Pool;

namespace Millrace.Hosting.SingleServer;

/// <summary>
/// Configures and runs the replacement for imgproxy: an edge and a worker in one process that serve only image URLs and
/// keep no data between runs.
/// </summary>
internal static partial class ImgproxyServer
{
    private const string MemoryFileSystem = "/dev/shm";

    /// <summary>Runs the server until shutdown, and returns an <see cref="ExitCode"/>.</summary>
    public static async Task<int> RunAsync(Variables variables, CancellationToken cancellationToken)
    {
        KernelPool.CheckLimits();
        var warnings = UnsupportedVariables.Check(variables);
        var url = await ListenAddress.ResolveAsync(ImgproxyDefaults.GetListenUrl(variables), cancellationToken);
        var scratch = CreateScratchDirectory();
        try
        {
            var builder = Settings.CreateBuilder();
            builder.Configuration.AddInMemoryCollection([new("Queue:Sqlite:Folder", scratch.FullName)]);
            var risks = ImgproxyDefaults.AddTo(builder.Configuration, variables);
            builder.WebHost.UseUrls(url).PreferHostingUrls(true);
            Compose(builder);
            if (variables.Find("ALLOW_PRIVATE_SOURCE_ADDRESSES") is null)
                builder.Services.AddSingleton(NamedHosts.Create);
            return await RoleHost.RunAsync(
                builder, app => Map(app, scratch, warnings, risks),
                (_, address) => $"millrace is ready: serving imgproxy URLs at {address}", cancellationToken);
        }
        finally
        {
            Remove(scratch);
        }
    }

    // Hosted services start in registration order and stop in reverse, so consumers stop before their dependencies.
    private static void Compose(WebApplicationBuilder builder)
    {
        UrlRules.AddServices(builder.Services);
        ConsoleLog.Use(builder.Logging, ImgproxyVariables.IsJsonLog, LogLevel.Information);
        Settings.AddLimits(builder.Services);
        builder.Services.AddKernelPool();
        ObjectStores.Add(builder);
        SourceStores.Add(builder);
        builder.Services.AddSqliteQueue();
        UsageRecording.Add(builder, "imgproxy", name: null);
        builder.Services.AddWorkerLeases();
        builder.Services.AddEdgeWithoutApi(provider => provider.GetRequiredService<KernelPool>().Concurrency);
        builder.Services.AddEdgeDispatch();
        builder.Services.AddInProcessLink(provider => provider.GetRequiredService<Func<WorkerIdentity>>()());

        // The main listener serves no metrics, so nothing else could read them.
        if (TelemetryComposition.HasOwnDestination(builder.Configuration))
            builder.Services.AddMillraceTelemetry(builder.Configuration, "imgproxy");
    }

    private static void Map(
        WebApplication app, DirectoryInfo scratch, IEnumerable<string> warnings, IEnumerable<string> risks)
    {
        // The queue's open files remain usable, and their space is freed even if the process is killed.
        app.Lifetime.ApplicationStarted.Register(() => Remove(scratch));
        foreach (var warning in warnings) LogIgnored(app.Logger, warning);
        foreach (var risk in risks) LogRisk(app.Logger, risk);
        app.MapEdgeWithoutApi();
    }

    private static void Remove(DirectoryInfo scratch)
    {
        if (Directory.Exists(scratch.FullName)) scratch.Delete(recursive: true);
    }

    // A container with a read-only root file system may have no writable temporary directory, but it has /dev/shm.
    private static DirectoryInfo CreateScratchDirectory()
    {
        try
        {
            return Directory.CreateTempSubdirectory("millrace-");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException
            && Directory.Exists(MemoryFileSystem))
        {
            Environment.SetEnvironmentVariable("TMPDIR", MemoryFileSystem);
            return Directory.CreateTempSubdirectory("millrace-");
        }
    }

    [LoggerMessage(1090, LogLevel.Warning, "{Warning}")]
    private static partial void LogIgnored(ILogger log, string warning);

    [LoggerMessage(1091, LogLevel.Warning, "Using a default of imgproxy that is less safe than Millrace's: {Risk}")]
    private static partial void LogRisk(ILogger log, string risk);
}
