using System.Diagnostics;

namespace Millrace.Tests.Clients;

/// <summary>Runs bash scripts that use the .NET SDK and npm.</summary>
internal static class Shell
{
    private const string TimeoutSeconds = "300";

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
        var cancel = TestContext.Current.CancellationToken;
        var start = new ProcessStartInfo("timeout", [TimeoutSeconds, .. wrapper, "bash", "-c", Prelude + script])
        {
            WorkingDirectory = directory,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in environment) start.Environment[name] = value;
        using var process = Process.Start(start)!;
        var texts = await Task.WhenAll(
            process.StandardOutput.ReadToEndAsync(cancel), process.StandardError.ReadToEndAsync(cancel));
        await process.WaitForExitAsync(cancel);
        Assert.True(process.ExitCode == 0, $"Exit code {process.ExitCode}:\n{string.Concat(texts)}");
        return texts[0];
    }
}
