using System.CommandLine;
using System.Security.Cryptography;
using Millrace.Core.Availability;
using Millrace.Edge;
using Millrace.Edge.Dispatch;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Telemetry;
using Millrace.Edge.Internal;
using Millrace.Hosting;
using Millrace.Hosting.Imgproxy;
using Millrace.Hosting.Roles;
using Millrace.Identity;
using Millrace.Queue.Rabbit;

namespace Millrace.Roles;

/// <summary>The <c>millrace edge</c> command, which runs a stateless API server without kernels.</summary>
internal static class EdgeCommand
{
    private static readonly Option<string> Urls = RoleOptions.Urls(
        "Listen URLs for client requests, separated by semicolons. Also configurable with IMGPROXY_BIND.",
        ImgproxyVariables.GetListenUrl() ?? "http://127.0.0.1:8080");

    private static readonly Option<string> InternalUrls = new("--internal-urls")
    {
        Description = "Listen URLs for workers and operators, separate from client traffic. HTTPS requires a "
            + "certificate.",
        DefaultValueFactory = _ => "http://127.0.0.1:9000",
    };

    private static readonly Option<string?> Advertised = new("--advertise")
    {
        Description = "URL at which workers reach the internal listener. Default: the first URL in --internal-urls.",
    };

    private static readonly Option<string?> MetricsUrls = RoleOptions.MetricsUrls();
    private static readonly FollowerOptions Follower = new();
    private static readonly Option<bool> Open = RoleOptions.Open();
    private static readonly Option<string> Brokers = RoleOptions.Brokers();
    private static readonly Option<FileInfo> SecretFile = RoleOptions.SecretFile();
    private static readonly Option<FileInfo?> SettingsFile = RoleOptions.SettingsFile();
    private static readonly Option<string?> Name = RoleOptions.Name();
    private static readonly Option<string> Log = RoleOptions.Log();

    public static Command Create()
    {
        var command = new Command("edge", "Runs an edge, the API server of a region. Requires RabbitMQ and workers.")
        {
            Urls, InternalUrls, Advertised, MetricsUrls, Brokers, SecretFile, Open, Name, SettingsFile, Log,
        };
        Follower.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var refusal = Loopback.Validate(parsed.GetRequiredValue(Urls), parsed.GetValue(Open));
        if (refusal is not null) return RoleHost.Fail(refusal);
        return await RoleHost.GuardAsync(
            () => RoleHost.RunAsync(Compose(parsed), Map, GetReadyMessage, cancellationToken));
    }

    private static WebApplicationBuilder Compose(ParseResult parsed)
    {
        var builder = Settings.CreateBuilder();
        if (parsed.GetValue(SettingsFile) is { } file) Settings.AddFile(builder.Configuration, file.FullName);
        builder.Configuration.AddInMemoryCollection(FromCommandLine(parsed));
        UrlRules.Add(builder);
        builder.WebHost.UseUrls(parsed.GetRequiredValue(Urls));
        ConsoleLog.Use(builder.Logging, parsed.GetRequiredValue(Log) == "json", LogLevel.Information);
        Settings.AddLimits(builder.Services);
        builder.Services.AddRabbitQueue(RandomNumberGenerator.GetInt32(int.MaxValue));
        Ledgers.AddToEdge(builder);
        UsageRecording.Add(builder, "edge", parsed.GetValue(Name));
        ResponseCountStore.Add(builder, ServiceDefinition.Edge);
        builder.Services.AddEdge();
        AddCallers(builder.Services, parsed.GetValue(Open));
        builder.Services.AddEdgeDispatch();
        DurableJobs.AddToEdge(builder);
        Originals.Add(builder);
        builder.Services.AddEdgeInternal();
        builder.Services.AddMillraceTelemetry(builder.Configuration, "edge");
        return builder;
    }

    private static void AddCallers(IServiceCollection services, bool open)
    {
        if (open) services.AddEdgeOpen();
        else services.AddHttpIdentityFeed().AddEdgeIdentity(RandomNumberGenerator.GetInt32(int.MaxValue));
    }

    private static Dictionary<string, string?> FromCommandLine(ParseResult parsed)
    {
        var settings = new Dictionary<string, string?>
        {
            ["Edge:Internal:Urls"] = parsed.GetRequiredValue(InternalUrls),
            ["Edge:Internal:SecretFile"] = parsed.GetRequiredValue(SecretFile).FullName,
        };
        if (parsed.GetValue(MetricsUrls) is { } metrics) settings[Settings.MetricsSetting] = metrics;
        if (parsed.GetValue(Advertised) is { } advertised) settings["Edge:Internal:Advertised"] = advertised;
        if (parsed.GetValue(Name) is { } name) settings["Edge:Dispatch:Name"] = name;
        Follower.Write(settings, parsed, parsed.GetRequiredValue(SecretFile));
        BrokerList.AddTo(settings, parsed.GetRequiredValue(Brokers));
        return settings;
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
