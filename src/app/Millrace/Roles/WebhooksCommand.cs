using System.CommandLine;
using Millrace.Hosting.Roles;

namespace Millrace.Roles;

/// <summary>
/// The <c>millrace webhooks</c> command, which runs a webhook sender. It is the only role that connects to tenants'
/// webhook endpoints.
/// </summary>
internal static class WebhooksCommand
{
    private static readonly Option<string> Urls =
        RoleOptions.Urls(
            "Semicolon-separated URLs on which to serve health checks and metrics.", "http://127.0.0.1:9200");

    private static readonly Option<string> Brokers = RoleOptions.Brokers();
    private static readonly Option<FileInfo?> SecretFile = new("--secret-file")
    {
        Description = "File that contains the region's shared secret, which is used to authenticate to the management "
            + "service. Required unless --feed-secret-file or --open is given.",
    };

    private static readonly Option<bool> Open = new("--open")
    {
        Description = "Read webhook endpoints from the settings instead of from the management service. Use this "
            + "option when edges run with --open.",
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
            () => WebhooksRole.RunAsync(ReadArguments(parsed), parsed.GetValue(Open), cancellationToken)));
        return command;
    }

    private static RoleArguments ReadArguments(ParseResult parsed) => new(
        parsed.GetRequiredValue(Urls), parsed.GetValue(SettingsFile), FromCommandLine(parsed),
        parsed.GetRequiredValue(Log) == "json");

    private static Dictionary<string, string?> FromCommandLine(ParseResult parsed)
    {
        var settings = new Dictionary<string, string?>();
        BrokerList.AddTo(settings, parsed.GetRequiredValue(Brokers));
        Follower.Write(settings, parsed, parsed.GetValue(SecretFile));
        return settings;
    }
}
