using System.Security.Cryptography;
using Millrace.Core.Availability;
using Millrace.Edge;
using Millrace.Edge.Dispatch;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Telemetry;
using Millrace.Edge.Internal;
using Millrace.Edge.Status;
using Millrace.Hosting.Configuration;
using Millrace.Hosting.Imgproxy;
using Millrace.Identity;
using Millrace.Queue.Rabbit;

namespace Millrace.Hosting.Roles;

/// <summary>Configures and runs an edge, which is an API server that delegates image conversions to workers.</summary>
internal static class EdgeRole
{
    /// <summary>Runs the role until it is stopped, and returns an <see cref="ExitCode"/>.</summary>
    public static Task<int> RunAsync(
        RoleArguments arguments, bool open, string? name, CancellationToken cancellationToken) =>
        RoleHost.RunAsync(Compose(arguments, open, name), Map, GetReadyMessage, cancellationToken, isOpen: open);

    private static WebApplicationBuilder Compose(RoleArguments arguments, bool open, string? name)
    {
        var builder = arguments.CreateBuilder();
        UrlRules.Add(builder, arguments.Urls);
        Settings.AddLimits(builder.Services);
        AcceptanceReadiness.Add(builder.Services);
        builder.Services.AddRabbitQueue(RandomNumberGenerator.GetInt32(int.MaxValue));
        Ledgers.AddToEdge(builder);
        UsageRecording.Add(builder, "edge", name);
        ResponseCountStore.Add(builder, ServiceDefinition.Edge);
        builder.Services.AddEdge();
        AddCallers(builder.Services, open);
        builder.Services.AddEdgeDispatch();
        if (!open) builder.Services.AddEdgeStatusReports();
        DurableJobs.AddToEdge(builder);
        SourceStores.Add(builder);
        builder.Services.AddEdgeInternal().AddEdgeAnnouncer();
        builder.Services.AddMillraceTelemetry(builder.Configuration, "edge");
        return builder;
    }

    private static void AddCallers(IServiceCollection services, bool open)
    {
        if (open) services.AddEdgeOpen();
        else services.AddHttpIdentityFeed().AddEdgeIdentity(RandomNumberGenerator.GetInt32(int.MaxValue));
    }

    private static void Map(WebApplication app)
    {
        app.MapEdge();
        app.MapMillraceTelemetry(isForClients: true);
    }

    private static string GetReadyMessage(WebApplication app, string address)
    {
        var inside = app.Services.GetRequiredService<InternalAddresses>().All.First();
        return $"millrace edge is ready: clients at {address}, workers and operators at {inside}";
    }
}
