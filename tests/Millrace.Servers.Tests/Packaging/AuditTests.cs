using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Packaging;

/// <summary>Restores and audits the repository with a stand-in for NuGet's source of advisories.</summary>
public sealed class AuditTests
{
    private const string Oracle = "sixlabors.imagesharp";
    private const string Runtime = "microsoft.netcore.app.runtime.linux-x64";

    [Fact]
    public async Task Advisory_DoesNotStopARestore()
    {
        var output = await RunAsync(
            Oracle, "dotnet restore tests/Millrace.Kernel.Tests --no-dependencies -p:ArtifactsPath=$SCRATCH");

        Assert.Contains("warning NU1903", output, StringComparison.Ordinal);
        Assert.EndsWith("status 0\n", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Oracle, "packaging/audit", null)]
    [InlineData("rabbitmq.client", "packaging/audit", "RabbitMQ.Client")]
    [InlineData("rabbitmq.client", "packaging/audit --runtime linux-x64", null)]
    [InlineData(Runtime, "packaging/audit --runtime linux-x64", "Update the .NET SDK")]
    public async Task Advisory_StopsAReleaseOnlyIfItsPackageIsShipped(string package, string command, string? error)
    {
        var output = await RunAsync(package, command);

        Assert.True(error is null == output.EndsWith("status 0\n", StringComparison.Ordinal), output);
        Assert.Contains(error ?? "", output, StringComparison.Ordinal);
    }

    // All packages are in the local cache, because the solution has been restored.
    private static async Task<string> RunAsync(string vulnerable, string command)
    {
        await using var source = await StubServer.StartAsync(context => RespondAsync(context, vulnerable));
        using var scratch = new TemporaryDirectory();
        await File.WriteAllTextAsync(
            scratch["nuget.config"],
            $"""
            <configuration>
              <packageSources><clear /></packageSources>
              <auditSources>
                <add key="stub" value="{source.Address}/index.json" allowInsecureConnections="true" />
              </auditSources>
            </configuration>
            """,
            Cancel);
        var variables = new Dictionary<string, string>
        {
            ["SCRATCH"] = scratch["artifacts"],
            ["RestoreConfigFile"] = scratch["nuget.config"],
            ["NUGET_HTTP_CACHE_PATH"] = scratch["cache"],
        };
        return await Shell.RunAsync(
            TestFiles.Root, $"unset NuGetAudit; status=0; {command} 2>&1 || status=$?; echo status $status", variables);
    }

    private static Task RespondAsync(HttpContext context, string vulnerable)
    {
        var root = $"http://{context.Request.Host}";
        var advisory = new { url = root + "/advisory", severity = 2, versions = "[0.0.0, )" };
        return context.Response.WriteAsync(
            context.Request.Path.Value switch
            {
                "/index.json" => $$"""
                    {"version": "3.0.0", "resources": [{"@id": "{{root}}/pages", "@type": "VulnerabilityInfo/6.7.0"}]}
                    """,
                "/pages" => $$"""[{"@name": "base", "@id": "{{root}}/base", "@updated": "2026-01-01T00:00:00Z"}]""",
                _ => $$"""{"{{vulnerable}}": [{{JsonSerializer.Serialize(advisory)}}]}""",
            },
            context.RequestAborted);
    }
}
