using System.CommandLine;
using Millrace.Hosting.Configuration;
using Millrace.Hosting.Imgproxy;
using Millrace.Hosting.Roles;

namespace Millrace.Roles;

/// <summary>
/// The <c>millrace edge</c> command, which runs a stateless API server that delegates conversions to workers.
/// </summary>
internal static class EdgeCommand
{
    private static readonly Option<string> Urls = RoleOptions.Urls(
        "Listen URLs for client requests, separated by semicolons. Also configurable with IMGPROXY_BIND.",
        ImgproxyVariables.GetListenUrl() ?? "http://127.0.0.1:8080");

    private static readonly Option<string> InternalUrls = new("--internal-urls")
    {
        Description = "URLs of the internal listener, which serves workers and operators but not clients. HTTPS "
            + "requires a certificate.",
        DefaultValueFactory = _ => "http://127.0.0.1:9000",
    };

    private static readonly Option<string?> Advertised = new("--advertise")
    {
        Description = "URL at which workers reach the internal listener. Default: the first URL in --internal-urls.",
    };

    private static readonly Option<string?> MetricsUrls = RoleOptions.MetricsUrls();
    private static readonly FollowerOptions Follower = new();
    private static readonly Option<bool> Open = RoleOptions.Open();
    private static readonly Option<string?> Dialect = RoleOptions.Dialect();
    private static readonly Option<string> Brokers = RoleOptions.Brokers();
    private static readonly Option<FileInfo> SecretFile = RoleOptions.SecretFile();
    private static readonly Option<FileInfo?> SettingsFile = RoleOptions.SettingsFile();
    private static readonly Option<string?> Name = RoleOptions.Name();
    private static readonly Option<string> Log = RoleOptions.Log(ImgproxyVariables.IsJsonLog);

    public static Command Create()
    {
        var command = new Command("edge", "Runs an edge, the API server of a region. Requires RabbitMQ and workers.")
        {
            Urls, InternalUrls, Advertised, MetricsUrls, Brokers, SecretFile, Open, Dialect, Name, SettingsFile, Log,
        };
        Follower.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var refusal = Loopback.Validate(parsed.GetRequiredValue(Urls), parsed.GetValue(Open));
        if (refusal is not null) return RoleHost.Fail(refusal);
        return await RoleHost.GuardAsync(() => EdgeRole.RunAsync(
            ReadArguments(parsed), parsed.GetValue(Open), parsed.GetValue(Name), cancellationToken));
    }

    private static RoleArguments ReadArguments(ParseResult parsed) => new(
        parsed.GetRequiredValue(Urls), parsed.GetValue(SettingsFile), FromCommandLine(parsed),
        parsed.GetRequiredValue(Log) == "json");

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
        if (parsed.GetValue(Dialect) is { } dialect) settings[UrlRules.DialectSetting] = dialect;
        Follower.Write(settings, parsed, parsed.GetRequiredValue(SecretFile));
        BrokerList.AddTo(settings, parsed.GetRequiredValue(Brokers));
        return settings;
    }
}
