using System.Net.Sockets;
using System.Text;
using Millrace.Engines;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Packaging;

/// <summary>Tests the notifications and the watchdog of systemd.</summary>
public sealed class NotificationTests : IDisposable
{
    private readonly TemporaryDirectory _data = new();
    private readonly Socket _supervisor = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
    private readonly List<string> _received = [];

    public void Dispose()
    {
        _supervisor.Dispose();
        _data.Dispose();
    }

    [Fact]
    public async Task Serve_SendsReadyWatchdogAndStoppingNotifications()
    {
        await using var process = Start(ServiceProcess.Arguments(_data));

        await ReceiveAsync("READY=1");
        await ReceiveAsync("WATCHDOG=1");
        process.GetKernels();
        process.Signal(Signals.Terminate);
        await ReceiveAsync("STOPPING=1");
    }

    [Fact]
    public async Task WatchdogSignal_EndsTheProcess()
    {
        await using var process = Start(["manage", "--urls", "http://127.0.0.1:0", "--database", _data["m.db"]]);
        await ReceiveAsync("READY=1");

        process.Signal(Signals.Abort);

        Assert.Equal(128 + Signals.Abort, await process.WaitForExitAsync());
    }

    [Fact]
    public async Task Manage_WhileTheDatabaseIsDown_EndsItsStartupWithAStatus()
    {
        const string Database = "Host=127.0.0.1;Port=1";
        await using var process = Start(
            ["manage", "--urls", "http://127.0.0.1:0", "--database", Database, "--seal-file", _data["seal"]]);

        await ReceiveAsync("READY=1");

        Assert.Contains(_received, line => line.StartsWith("STATUS=Waiting", StringComparison.Ordinal));
        Assert.Empty(process.Output);
    }

    private MillraceProcess Start(IEnumerable<string> arguments)
    {
        _supervisor.Bind(new UnixDomainSocketEndPoint(_data["notify"]));
        return MillraceProcess.Start(arguments, ("NOTIFY_SOCKET", _data["notify"]), ("WATCHDOG_USEC", "3000000"));
    }

    private async Task ReceiveAsync(string expected)
    {
        using var timeout = new CancellationTokenSource(Wait.DefaultTimeout, TimeProvider.System);
        var buffer = new byte[1024];
        while (!_received.Contains(expected))
        {
            var length = await _supervisor.ReceiveAsync(buffer, timeout.Token);
            _received.AddRange(Encoding.UTF8.GetString(buffer, 0, length).Split('\n'));
        }
    }
}
