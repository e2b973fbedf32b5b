using System.Security.Cryptography;
using Millrace.Core.Availability;
using Millrace.Core.Poison;
using Millrace.Edge.Http.Health;
using Millrace.Edge.Http.Telemetry;
using Millrace.Hosting.Configuration;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;
using Millrace.Queue.Rabbit;
using Millrace.Web.Health;
using Millrace.Worker;
using Millrace.Worker.Leases;
using Millrace.Worker.Pool;

namespace Millrace.Hosting.Roles;

/// <summary>
/// Configures and runs a worker, which takes conversion requests from the queue and runs them in sandboxed processes
/// (kernels).
/// </summary>
internal static class WorkerRole
{
    /// <summary>Runs the role until it is stopped, and returns an <see cref="ExitCode"/>.</summary>
    public static Task<int> RunAsync(RoleArguments arguments, string? name, CancellationToken cancellationToken) =>
        RoleHost.RunAsync(Compose(arguments, name), Map, GetReadyMessage, cancellationToken);

    private static WebApplicationBuilder Compose(RoleArguments arguments, string? name)
    {
        KernelPool.CheckLimits();
        var builder = arguments.CreateBuilder();
        Settings.AddLimits(builder.Services);
        AcceptanceReadiness.Add(builder.Services);
        builder.Services.AddRabbitQueue(RandomNumberGenerator.GetInt32(int.MaxValue));
        builder.Services.AddKernelPool();
        builder.Services.AddHttpEdgeLink().AddEdgeVerifier();
        Ledgers.Add(builder);
        if (ObjectStores.IsConfigured(builder.Configuration))
            UsageRecording.Add(builder, "worker", name);
        ResponseCountStore.Add(builder, ServiceDefinition.Worker);
        builder.Services.AddWorkerLeases();
        DurableJobs.AddToWorker(builder);
        builder.Services.AddMillraceTelemetry(builder.Configuration, "worker");
        return builder;
    }

    private static void Map(WebApplication app)
    {
        app.MapMillraceTelemetry();
        var pool = app.Services.GetRequiredService<KernelPool>();
        app.MapService(ServiceDefinition.Worker, info => info with
        {
            Formats = new(
                KernelBuild.GetInputFormats([pool.Build]).Select(ImageFormats.Name),
                KernelBuild.GetOutputFormats([pool.Build]).Select(ImageFormats.Name)),
        });
        app.MapBackgroundHealth(() => GetUnreadyReason(app.Services));
    }

    private static string? GetUnreadyReason(IServiceProvider services) =>
        services.GetRequiredService<LeaseHealth>().NotReadyReason
        ?? services.GetRequiredService<IPoisonLedger>().LagReason
        ?? services.GetServices<IReadinessCheck>().Select(part => part.NotReadyReason)
            .FirstOrDefault(reason => reason is not null);

    private static string GetReadyMessage(WebApplication app, string address) =>
        $"millrace worker is ready: health and metrics at {address}";
}
