using System.Text;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Packaging;

/// <summary>Tests <c>millrace health</c>.</summary>
public sealed class HealthTests
{
    [Fact]
    public async Task Health_ReportsWhetherTheServerIsReady()
    {
        await using var service = await Service.StartAsync();

        var there = await MillraceProcess.RunAsync(["health", "--server", service.Address.ToString()]);
        var nobody = await MillraceProcess.RunAsync(["health", "--server", "http://127.0.0.1:1"]);
        var nonsense = await MillraceProcess.RunAsync(["health", "--timeout", "0"]);

        Assert.Equal((0, "ready\n"), (there.ExitCode, Encoding.UTF8.GetString(there.Output)));
        Assert.Equal(1, nobody.ExitCode);
        Assert.Contains("http://127.0.0.1:1/ is unreachable", nobody.Errors, StringComparison.Ordinal);
        Assert.Equal(2, nonsense.ExitCode);
    }

    [Fact]
    public async Task Health_WithImgproxyBind_ChecksThatAddressUnlessServerIsGiven()
    {
        await using var service = await Service.StartAsync();
        var bind = ("IMGPROXY_BIND", $":{service.Address.Port}");

        var bound = await MillraceProcess.RunAsync(["health"], environment: bind);
        var other = await MillraceProcess.RunAsync(["health", "--server", "http://127.0.0.1:1"], environment: bind);

        Assert.Equal((0, 1), (bound.ExitCode, other.ExitCode));
    }
}
