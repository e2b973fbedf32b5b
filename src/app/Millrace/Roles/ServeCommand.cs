using System.CommandLine;
using Millrace.Hosting.Imgproxy;
using Millrace.Hosting.SingleServer;

namespace Millrace.Roles;

/// <summary>The <c>millrace serve</c> command, which runs all components in one process.</summary>
internal static class ServeCommand
{
    private static readonly Option<string> Urls = RoleOptions.Urls(
        "Listen URLs for client requests, separated by semicolons. Also configurable with IMGPROXY_BIND.",
        ImgproxyVariables.GetListenUrl() ?? "http://127.0.0.1:8080");

    private static readonly Option<string?> AdminUrls = new("--admin-urls")
    {
        Description = "Listen URLs for the admin API, separated by semicolons. Also configurable with Management:Urls. "
            + "Default: a free loopback port, which is printed at startup.",
    };

    private static readonly Option<string?> MetricsUrls = RoleOptions.MetricsUrls();

    private static readonly Option<DirectoryInfo> Data = new("--data")
    {
        Description = "Directory for the server's data. The directory is created if it does not exist. Settings are "
            + "read from millrace.json in this directory, if the file exists.",
        Required = true,
    };

    private static readonly Option<FileInfo?> SettingsFile = new("--settings")
    {
        Description = "Additional JSON settings file. The data directory's millrace.json, environment variables and "
            + "command-line options take precedence over it.",
    };

    private static readonly Option<bool> AcceptStore = new(DataStoreCheck.AcceptOption)
    {
        Description = "Start even if the data directory's object store or bucket is missing, emptied or another one, "
            + "or if a new bucket hides originals, and expect that state from now on. Use this option only once, "
            + "because it hides a volume that is not mounted.",
    };

    private static readonly Option<bool> Open = RoleOptions.Open();

    private static readonly Option<DirectoryInfo?> Images = new("--images")
    {
        Description = "Directory of source images that URLs can reference, as in local:///photo.jpg. An example URL "
            + "is printed at startup.",
    };

    private static readonly Option<string?> Dialect = RoleOptions.Dialect();

    private static readonly Option<int?> Kernels = RoleOptions.Kernels();

    private static readonly Option<string> Sandbox = RoleOptions.Sandbox();

    private static readonly Option<string> Log = RoleOptions.Log(ImgproxyVariables.IsJsonLog);

    public static Command Create()
    {
        var command = new Command("serve", "Runs the complete service in one process, with no external dependencies.")
        {
            Urls, AdminUrls, MetricsUrls, Data, SettingsFile, Open, Images, Dialect, Kernels, Sandbox, Log,
            AcceptStore,
        };
        command.SetAction((parsed, cancellationToken) => Server.RunAsync(
            new ServeArguments
            {
                Urls = parsed.GetRequiredValue(Urls),
                AdminUrls = parsed.GetValue(AdminUrls),
                MetricsUrls = parsed.GetValue(MetricsUrls),
                Data = parsed.GetRequiredValue(Data),
                SettingsFile = parsed.GetValue(SettingsFile),
                AcceptsStore = parsed.GetValue(AcceptStore),
                Open = parsed.GetValue(Open),
                Images = parsed.GetValue(Images),
                Dialect = parsed.GetValue(Dialect),
                Kernels = parsed.GetValue(Kernels),
                Sandbox = RoleOptions.ToDemand(parsed.GetRequiredValue(Sandbox)),
                JsonLog = parsed.GetRequiredValue(Log) == "json",
            },
            cancellationToken));
        return command;
    }
}
