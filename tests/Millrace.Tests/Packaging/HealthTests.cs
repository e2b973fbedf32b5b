using System.Net.Sockets;
using System.Text;
using Millrace.Testing;
using Millrace.Tests.Serve;

namespace Millrace.Tests.Packaging;

/// <summary>Tests the supervisor integration: <c>millrace health</c> and systemd notifications.</summary>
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

    [Fact]
    public async Task Serve_UnderSystemd_SendsReadyWatchdogAndStoppingNotifications()
    {
        using var data = new TemporaryDirectory();
        var path = data["notify"];
        using var supervisor = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        supervisor.Bind(new UnixDomainSocketEndPoint(path));
        await using var process = MillraceProcess.Start(
            ServiceProcess.Arguments(data), ("NOTIFY_SOCKET", path), ("WATCHDOG_USEC", "300000"));
        process.GetKernels();

        var told = new List<string>();
        while (!told.Contains("READY=1")
            || !told.Contains("WATCHDOG=1"))
        {
            told.Add(await ReceiveNotificationAsync(supervisor));
        }
        Signals.Send(process.Id, Signals.Terminate);
        while (!told.Contains("STOPPING=1")) told.Add(await ReceiveNotificationAsync(supervisor));
    }

    private static async Task<string> ReceiveNotificationAsync(Socket supervisor)
    {
        var buffer = new byte[256];
        var length = await supervisor.ReceiveAsync(buffer)
            .WaitAsync(Wait.DefaultTimeout, TestContext.Current.CancellationToken);
        return Encoding.ASCII.GetString(buffer, 0, length);
    }
}
