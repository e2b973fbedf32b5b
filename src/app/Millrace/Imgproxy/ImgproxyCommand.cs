using System.CommandLine;
using Millrace.Health;
using Millrace.Hosting;
using Millrace.Hosting.Imgproxy;
using Millrace.Hosting.Roles;
using Millrace.Hosting.SingleServer;

namespace Millrace.Imgproxy;

/// <summary>The <c>millrace imgproxy</c> command, which has the command line and the defaults of imgproxy.</summary>
internal static class ImgproxyCommand
{
    private static readonly TimeSpan HealthTimeout = TimeSpan.FromSeconds(3);

    // imgproxy accepts its options with one or two hyphens.
    private static readonly Option<FileInfo?> KeyFile = new("--keypath", "-keypath")
    {
        Description = "File with one hexadecimal signing key per line, in addition to IMGPROXY_KEY.",
    };

    private static readonly Option<FileInfo?> SaltFile = new("--saltpath", "-saltpath")
    {
        Description = "File with one hexadecimal salt per line, in addition to IMGPROXY_SALT.",
    };

    private static readonly Option<FileInfo?> PresetsFile = new("--presets", "-presets")
    {
        Description = "File with one preset per line. Takes precedence over IMGPROXY_PRESETS_PATH.",
    };

    public static Command Create()
    {
        var health = new Command("health", "Exits with 0 if the server at IMGPROXY_BIND or PORT responds, or with 1.");
        health.SetAction((_, cancellationToken) => RoleHost.GuardAsync(() => CheckHealthAsync(cancellationToken)));
        var version = new Command("version", "Prints the version of Millrace.");
        version.SetAction(_ =>
        {
            Console.Out.WriteLine(ImgproxyDefaults.Version);
            return ExitCode.Done;
        });
        var command = new Command(
            "imgproxy", "Serves image URLs as a replacement for imgproxy, with its variables and its defaults.")
        {
            KeyFile, SaltFile, PresetsFile, health, version,
        };
        command.SetAction((parsed, cancellationToken) =>
            RoleHost.GuardAsync(() => ImgproxyServer.RunAsync(ReadVariables(parsed), cancellationToken)));
        return command;
    }

    private static Variables ReadVariables(ParseResult parsed)
    {
        var variables = Append(Variables.Read(), "KEY", parsed.GetValue(KeyFile));
        variables = Append(variables, "SALT", parsed.GetValue(SaltFile));
        return parsed.GetValue(PresetsFile) is { } file ? variables.With("PRESETS_PATH", file.FullName) : variables;
    }

    private static Variables Append(Variables variables, string name, FileInfo? file) => file is null
        ? variables
        : variables.With(name, string.Join(',', VariableMaps.ReadEntries(file.FullName).Prepend(variables.Find(name))));

    private static Task<int> CheckHealthAsync(CancellationToken cancellationToken) => HealthCommand.CheckListenerAsync(
        ImgproxyDefaults.GetListenUrl(Variables.Read()), "/health", HealthTimeout, cancellationToken);
}
