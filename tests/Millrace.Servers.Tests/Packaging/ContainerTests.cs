using System.Diagnostics;
using Millrace.Engines;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Packaging;

/// <summary>Starts Millrace in the ways that a container engine does.</summary>
public sealed class ContainerTests
{
    private const string Container = "unshare -rpf --kill-child --mount-proc sh -c";
    private const string Manage = "\"$PROGRAM\" manage --urls http://127.0.0.1:0 --database \"$DATA/m.db\"";

    // The last two commands stand for a script that reads the secret, inside a container and outside.
    [Theory]
    [InlineData($"exec {Container} 'exec {Manage}'", true)]
    [InlineData($"exec {Container} '{Manage}; exit'", true)]
    [InlineData("exec script -qc \"$IN_CONTAINER\" /dev/null", true)]
    [InlineData($"exec {Container} '{Manage} | cat'", false)]
    [InlineData($"exec script -qc 'exec {Manage}' /dev/null", false)]
    public async Task FirstSecret_IsPrintedUnlessTheContainerLogWouldKeepIt(string command, bool isLogged)
    {
        using var data = new TemporaryDirectory();
        var start = new ProcessStartInfo("sh", ["-c", command]);
        start.Environment["PROGRAM"] = TestFiles.Executable;
        start.Environment["DATA"] = data.Path;
        start.Environment["IN_CONTAINER"] = $"exec {Container} 'exec {Manage}'";
        await using var process = new ChildProcess(start);

        await Wait.UntilAsync(
            () => process.HasExited || process.OutputText.Contains("web console:", StringComparison.Ordinal),
            "management is ready");

        Assert.Contains(isLogged ? data["first-owner.token"] : ": mo_", process.OutputText, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Urls_OverrideTheAddressOfTheImageWithoutAWarning()
    {
        using var data = new TemporaryDirectory();

        var (_, _, errors) = await MillraceProcess.RunAsync(
            [.. ServiceProcess.Arguments(data), "--kernels", "0"], environment: ("IMGPROXY_BIND", "0.0.0.0:8080"));

        Assert.Contains("Kernels", errors, StringComparison.Ordinal);
        Assert.DoesNotContain("IMGPROXY_BIND", errors, StringComparison.Ordinal);
    }
}
