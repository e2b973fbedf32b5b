using System.CommandLine;
using System.Security.Cryptography;
using Millrace.Core.Availability;
using Millrace.Core.Identity;
using Millrace.Edge.Http.Telemetry;
using Millrace.Hosting;
using Millrace.Hosting.Roles;
using Millrace.Identity;
using Millrace.Identity.Following;
using Millrace.Queue.Rabbit;
using Millrace.Webhooks;

namespace Millrace.Roles;

/// <summary>
/// The <c>millrace webhooks</c> command, which runs a webhook sender. It is the only role that connects to tenants'
/// webhook endpoints.
/// </summary>
internal static class WebhooksCommand
{
    private static readonly Option<string> Urls =
        RoleOptions.Urls("Listen URLs for health and metrics, separated by semicolons.", "http://127.0.0.1:9200");

    private static readonly Option<string> Brokers = RoleOptions.Brokers();
    private static readonly Option<FileInfo?> SecretFile = new("--secret-file")
    {
        Description = "File that contains the region's shared secret, used to authenticate to management. Required "
            + "unless --open is given.",
    };

    private static readonly Option<bool> Open = new("--open")
    {
        Description = "Read webhook endpoints from the settings instead of management. Use when edges run with --open.",
    };

    private static readonly FollowerOptions Follower = new();
    private static readonly Option<FileInfo?> SettingsFile = RoleOptions.SettingsFile();
    private static readonly Option<string> Log = RoleOptions.Log();

    public static Command Create()
    {
        var command = new Command("webhooks", "Runs a webhook sender, which notifies tenants when their jobs finish.")
        {
            Urls, Brokers, SecretFile, Open, SettingsFile, Log,
        };
        Follower.AddTo(command);
        command.SetAction((parsed, cancellationToken) => RoleHost.GuardAsync(
            () => RunAsync(parsed, cancellationToken)));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var builder = Settings.CreateBuilder();
        if (parsed.GetValue(SettingsFile) is { } file) Settings.AddFile(builder.Configuration, file.FullName);
        var settings = new Dictionary<string, string?>();
        BrokerList.AddTo(settings, parsed.GetRequiredValue(Brokers));
        Follower.Write(settings, parsed, parsed.GetValue(SecretFile));
        builder.Configuration.AddInMemoryCollection(settings);
        builder.WebHost.UseUrls(parsed.GetRequiredValue(Urls));
        ConsoleLog.Use(builder.Logging, parsed.GetRequiredValue(Log) == "json", LogLevel.Information);
        if (!ObjectStores.Add(builder))
        {
            throw Settings.CreateMissingException(
                builder.Configuration,
                "No object store is configured. The webhook sender reads jobs from it. Set the Storage section.");
        }
        ResponseCountStore.Add(builder, ServiceDefinition.Webhooks);
        builder.Services.AddRabbitQueue(RandomNumberGenerator.GetInt32(int.MaxValue));
        if (!parsed.GetValue(Open)) AddEndpoints(builder.Services);
        builder.Services.AddWebhookSender(RandomNumberGenerator.GetInt32(int.MaxValue));
        builder.Services.AddMillraceTelemetry(builder.Configuration, "webhooks");
        return await RoleHost.RunAsync(builder, Map, GetReadyMessage, cancellationToken);
    }

    private static void AddEndpoints(IServiceCollection services) => services.AddHttpIdentityFeed().AddIdentity(
        IdentityRole.Sender, RandomNumberGenerator.GetInt32(int.MaxValue));

    private static void Map(WebApplication app)
    {
        app.MapMillraceTelemetry();
        app.MapService(ServiceDefinition.Webhooks);
        app.MapGet("/health/live", () => Results.Text("ok\n"));
        app.MapGet(
            "/health/ready", (SenderHealth health) => (GetIdentityUnreadyReason(app) ?? health.Unready) is { } reason
            ? Results.Text(reason + "\n", statusCode: StatusCodes.Status503ServiceUnavailable)
            : Results.Text("ok\n"));
    }

    private static string? GetIdentityUnreadyReason(WebApplication app) =>
        app.Services.GetService<IdentityCache>() is { Table: null }
            ? "No tenant data has been received from management yet, and no snapshot file is available."
            : null;

    private static string GetReadyMessage(WebApplication app, string address) =>
        $"millrace webhooks is ready: health and metrics at {address}";
}
