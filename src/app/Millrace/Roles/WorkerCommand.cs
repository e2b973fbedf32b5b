using System.CommandLine;
using System.Globalization;
using System.Security.Cryptography;
using Millrace.Core.Availability;
using Millrace.Core.Poison;
using Millrace.Edge.Http.Health;
using Millrace.Edge.Http.Telemetry;
using Millrace.Hosting;
using Millrace.Hosting.Roles;
using Millrace.Imaging.KernelProtocol;
using Millrace.Queue.Rabbit;
using Millrace.Worker;
using Millrace.Worker.Leases;
using Millrace.Worker.Pool;

namespace Millrace.Roles;

/// <summary>
/// The <c>millrace worker</c> command, which runs a stateless worker with its kernels. Its listener serves only health
/// checks and metrics.
/// </summary>
internal static class WorkerCommand
{
    private static readonly Option<string> Urls =
        RoleOptions.Urls("Listen URLs for health and metrics, separated by semicolons.", "http://127.0.0.1:9100");

    private static readonly Option<string> Brokers = RoleOptions.Brokers();
    private static readonly Option<FileInfo> SecretFile = RoleOptions.SecretFile();
    private static readonly Option<FileInfo?> SettingsFile = RoleOptions.SettingsFile();
    private static readonly Option<string?> Name = RoleOptions.Name();
    private static readonly Option<int?> Kernels = RoleOptions.Kernels();
    private static readonly Option<string> Sandbox = RoleOptions.Sandbox();
    private static readonly Option<string> Log = RoleOptions.Log();

    public static Command Create()
    {
        var command = new Command("worker", "Runs a worker, which takes conversions from the queue and performs them.")
        {
            Urls, Brokers, SecretFile, Name, Kernels, Sandbox, SettingsFile, Log,
        };
        command.SetAction((parsed, cancellationToken) => RoleHost.GuardAsync(
            () => RoleHost.RunAsync(Compose(parsed), Map, GetReadyMessage, cancellationToken)));
        return command;
    }

    private static WebApplicationBuilder Compose(ParseResult parsed)
    {
        var builder = Settings.CreateBuilder();
        if (parsed.GetValue(SettingsFile) is { } file) Settings.AddFile(builder.Configuration, file.FullName);
        builder.Configuration.AddInMemoryCollection(FromCommandLine(parsed));
        builder.WebHost.UseUrls(parsed.GetRequiredValue(Urls));
        ConsoleLog.Use(builder.Logging, parsed.GetRequiredValue(Log) == "json", LogLevel.Information);
        Settings.AddLimits(builder.Services);
        builder.Services.AddRabbitQueue(RandomNumberGenerator.GetInt32(int.MaxValue));
        builder.Services.AddKernelPool();
        builder.Services.AddHttpEdgeLink();
        Ledgers.Add(builder);
        if (ObjectStores.IsConfigured(builder.Configuration))
            UsageRecording.Add(builder, "worker", parsed.GetValue(Name));
        ResponseCountStore.Add(builder, ServiceDefinition.Worker);
        builder.Services.AddWorkerLeases();
        DurableJobs.AddToWorker(builder);
        builder.Services.AddMillraceTelemetry(builder.Configuration, "worker");
        return builder;
    }

    private static Dictionary<string, string?> FromCommandLine(ParseResult parsed)
    {
        var settings = new Dictionary<string, string?>
        {
            ["Worker:Edges:SecretPath"] = parsed.GetRequiredValue(SecretFile).FullName,
        };
        if (parsed.GetValue(Name) is { } name) settings["Worker:Leases:Name"] = name;
        if (parsed.GetValue(Kernels) is { } kernels)
            settings["Worker:Pool:Kernels"] = kernels.ToString(CultureInfo.InvariantCulture);
        var sandbox = RoleOptions.ToDemand(parsed.GetRequiredValue(Sandbox));
        if (sandbox != SandboxRequirement.Required) settings["Worker:Pool:Sandbox"] = sandbox.ToString();
        BrokerList.AddTo(settings, parsed.GetRequiredValue(Brokers));
        Settings.AddFaultSwitch(settings);
        return settings;
    }

    private static void Map(WebApplication app)
    {
        app.MapMillraceTelemetry();
        var pool = app.Services.GetRequiredService<KernelPool>();
        app.MapService(ServiceDefinition.Worker, writer => KernelBuild.WriteFormats(writer, [pool.Build]));
        app.MapGet("/health/live", () => Results.Text("ok\n"));
        app.MapGet("/health/ready", (LeaseHealth health, IPoisonLedger ledger, IEnumerable<IReadinessCheck> parts) =>
            GetUnreadyReason(health, ledger, parts) is { } reason
                ? Results.Text(reason + "\n", statusCode: StatusCodes.Status503ServiceUnavailable)
                : Results.Text("ok\n"));
    }

    private static string? GetUnreadyReason(
        LeaseHealth health, IPoisonLedger ledger, IEnumerable<IReadinessCheck> parts) =>
        health.NotReadyReason ?? ledger.LagReason
        ?? parts.Select(part => part.NotReadyReason).FirstOrDefault(reason => reason is not null);

    private static string GetReadyMessage(WebApplication app, string address) =>
        $"millrace worker is ready: health and metrics at {address}";
}
