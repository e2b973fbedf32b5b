using System.CommandLine;
using System.Globalization;
using Millrace.Hosting.Configuration;
using Millrace.Hosting.Roles;
using Millrace.Worker.Pool;

namespace Millrace.Roles;

/// <summary>
/// The <c>millrace worker</c> command, which runs a stateless worker with its kernels. Its listener serves only health
/// checks and metrics.
/// </summary>
internal static class WorkerCommand
{
    private static readonly Option<string> Urls =
        RoleOptions.Urls(
            "Semicolon-separated URLs on which to serve health checks and metrics.", "http://127.0.0.1:9100");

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
            () => WorkerRole.RunAsync(ReadArguments(parsed), parsed.GetValue(Name), cancellationToken)));
        return command;
    }

    private static RoleArguments ReadArguments(ParseResult parsed) => new(
        parsed.GetRequiredValue(Urls), parsed.GetValue(SettingsFile), FromCommandLine(parsed),
        parsed.GetRequiredValue(Log) == "json");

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
}
