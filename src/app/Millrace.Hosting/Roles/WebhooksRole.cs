using System.Security.Cryptography;
using Millrace.Core.Availability;
using Millrace.Core.Identity;
using Millrace.Core.Membership;
using Millrace.Edge.Http.Telemetry;
using Millrace.Hosting.Configuration;
using Millrace.Hosting.Stores;
using Millrace.Identity;
using Millrace.Identity.Following;
using Millrace.Queue.Rabbit;
using Millrace.Queue.Rabbit.Members;
using Millrace.Web.Health;
using Millrace.Webhooks;

namespace Millrace.Hosting.Roles;

/// <summary>Configures and runs the webhook sender.</summary>
internal static class WebhooksRole
{
    /// <summary>Runs the role until it is stopped, and returns an <see cref="ExitCode"/>.</summary>
    public static Task<int> RunAsync(RoleArguments arguments, bool open, CancellationToken cancellationToken) =>
        RoleHost.RunAsync(Compose(arguments, open), Map, GetReadyMessage, cancellationToken);

    private static WebApplicationBuilder Compose(RoleArguments arguments, bool open)
    {
        var builder = arguments.CreateBuilder();
        if (!DurableJobs.TryAddStore(builder, Member.Sender))
        {
            throw Settings.CreateMissingException(
                builder.Configuration,
                "No object store is configured. The webhook sender reads jobs from it. Set the Storage section.");
        }
        ResponseCountStore.Add(builder, ServiceDefinition.Webhooks);
        builder.Services.AddSingleton<ProcessAcceptance>();
        builder.Services.AddRabbitQueue(RandomNumberGenerator.GetInt32(int.MaxValue));
        if (!open) AddEndpoints(builder.Services);
        builder.Services.AddWebhookSender(RandomNumberGenerator.GetInt32(int.MaxValue));
        builder.Services.AddMillraceTelemetry(builder.Configuration, "webhooks");
        return builder;
    }

    private static void AddEndpoints(IServiceCollection services) => services.AddHttpIdentityFeed().AddIdentity(
        IdentityRole.Sender, RandomNumberGenerator.GetInt32(int.MaxValue));

    private static void Map(WebApplication app)
    {
        app.MapMillraceTelemetry();
        app.MapService(ServiceDefinition.Webhooks);
        app.MapBackgroundHealth(() => app.Services.GetRequiredService<ProcessAcceptance>().NotReadyReason
            ?? GetIdentityUnreadyReason(app)
            ?? app.Services.GetRequiredKeyedService<StoreWatcher>(StoreKinds.Objects).NotReadyReason
            ?? app.Services.GetRequiredService<SenderHealth>().Unready);
    }

    private static string? GetIdentityUnreadyReason(WebApplication app) =>
        app.Services.GetService<IdentityCache>() is { Table: null }
            ? "No tenant data has been received from the management service yet, and no locally saved copy is "
                + "available."
            : null;

    private static string GetReadyMessage(WebApplication app, string address) =>
        $"millrace webhooks is ready: health and metrics at {address}";
}
