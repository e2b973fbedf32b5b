using System.Diagnostics;
using Millrace.Engines;

namespace Millrace.Testing;

/// <summary>Runs bash scripts that use the .NET SDK and npm.</summary>
internal static class Shell
{
    // No build server may outlive a script, and no tool may use the network.
    private const string Prelude = """
        set -eo pipefail
        export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_GENERATE_ASPNET_CERTIFICATE=false
        export MSBUILDDISABLENODEREUSE=1 DOTNET_CLI_USE_MSBUILD_SERVER=0 UseSharedCompilation=false NuGetAudit=false
        export DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE=1 RunAnalyzers=false
        export npm_config_offline=true npm_config_audit=false npm_config_fund=false npm_config_update_notifier=false

        """;

    /// <summary>Runs a script, asserts that it succeeds, and returns its standard output.</summary>
    /// <param name="wrapper">A command that runs bash, such as <c>unshare --net</c>.</param>
    public static async Task<string> RunAsync(
        string directory, string script, IReadOnlyDictionary<string, string> environment, params string[] wrapper)
    {
        string[] command = [.. wrapper, "bash", "-c", Prelude + script];
        var start = new ProcessStartInfo(command[0], command[1..]) { WorkingDirectory = directory };
        foreach (var (name, value) in environment) start.Environment[name] = value;
        return (await ChildProcess.RunAsync(start, TimeSpan.FromMinutes(5))).EnsureSuccess("The script");
    }
}
