using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Membership;

/// <summary>Starts real processes in an idle region. Each test has its own queues.</summary>
public sealed class RejectedProcessTests : IClassFixture<SingleBroker>, IAsyncDisposable
{
    private readonly SingleBroker _broker;
    private readonly TemporaryDirectory _files = new();
    private readonly List<Member> _members = [];
    private readonly string _prefix = "t" + RandomNumberGenerator.GetHexString(8, lowercase: true);

    // The socket does not listen, so its port refuses connections.
    private readonly Socket _closed = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public RejectedProcessTests(SingleBroker broker)
    {
        _broker = broker;
        _closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Write("secret", "the-secret-of-this-region");
        Write("wrong-secret", "the-secret-of-another-region");
        Write("password", Password);
    }

    private string Password => _broker.Node.Address.UserInfo.Split(':')[1];

    private string Brokers => $"amqp://127.0.0.1:{_broker.Node.Port}";

    [Fact]
    public async Task Edge_WithARejectedBrokerPassword_IsNotReadyUnlessItHasWorked()
    {
        Write("password", "wrong");
        var edge = await StartEdgeAsync();
        await edge.AssertRejectedAndNotReadyAsync("broker");

        Write("password", Password);
        await edge.WaitUntilReadyAsync();
        await Wait.UntilAsync(async () => (await edge.GetRejectingPeersAsync()).Count == 0, "the broker accepts");

        Write("password", "wrong");
        await _broker.Node.ControlAsync("close_all_connections", "test");
        await edge.WaitUntilRejectedAsync("broker");
        Assert.True(await edge.IsReadyAsync());
        Assert.Contains("\"rejectedBy\":[\"broker\"]", await edge.GetServiceInfoAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Edge_AfterTheStartupWait_IsReadyIfTheBrokerIsDownButNotIfItRejects()
    {
        var rejected = await StartEdgeAsync(environment: [("Queue__Rabbit__VirtualHost", "missing")]);
        var isolated = await StartEdgeAsync(brokers: $"amqp://{_closed.LocalEndPoint}");

        await isolated.WaitUntilReadyAsync();

        Assert.False(await rejected.IsReadyAsync());
        Assert.Equal(["broker"], await rejected.GetRejectingPeersAsync());
        Assert.Empty(await isolated.GetRejectingPeersAsync());
    }

    [Fact]
    public async Task Edge_ThatWorkersCannotReach_IsNotReadyOnceAWorkerReportsIt()
    {
        var unreachable = await StartEdgeAsync(options: ["--advertise", $"http://{_closed.LocalEndPoint}"]);
        var good = await StartEdgeAsync();
        await unreachable.WaitUntilReadyAsync();

        var worker = await StartWorkerAsync("secret");
        await unreachable.AssertRejectedAndNotReadyAsync("worker");
        await worker.WaitUntilReadyAsync();

        var copy = await StartEdgeAsync(options: ["--advertise", good.InternalUrl]);
        await copy.AssertRejectedAndNotReadyAsync("worker");
        var stranger = await StartEdgeAsync("wrong-secret");
        await stranger.AssertRejectedAndNotReadyAsync("worker");

        await good.WaitUntilReadyAsync();
        Assert.Empty(await good.GetRejectingPeersAsync());
        Assert.True(await worker.IsReadyAsync());
        Assert.Empty(await worker.GetRejectingPeersAsync());
    }

    [Fact]
    public async Task Worker_WithAWrongSecret_IsNotReadyAndRemovesNoEdge()
    {
        var edge = await StartEdgeAsync();
        await edge.WaitUntilReadyAsync();

        var first = await StartWorkerAsync("wrong-secret");
        await first.AssertRejectedAndNotReadyAsync("edge");
        Assert.Equal(1, await first.RunDoctorAsync());
        Assert.True(await edge.IsReadyAsync());

        var good = await StartWorkerAsync("secret");
        await good.WaitUntilReadyAsync();
        Assert.Equal(0, await good.RunDoctorAsync());

        // By now, the edge is verified and no longer announces itself unless a worker asks.
        var late = await StartWorkerAsync("wrong-secret");
        await late.AssertRejectedAndNotReadyAsync("edge");
    }

    [Fact]
    public async Task Sender_WithARejectedBrokerPassword_ReportsTheRejection()
    {
        Write("password", "wrong");
        var sender = await StartAsync(
            ["webhooks", "--open", "--brokers", Brokers], [("Storage__Files__Folder", _files["objects"])]);
        await sender.AssertRejectedAndNotReadyAsync("broker");

        Write("password", Password);

        await sender.WaitUntilReadyAsync();
    }

    [Theory]
    [InlineData("webhooks", "--open")]
    [InlineData("worker", "--kernels", "1", "--secret-file")]
    [InlineData("edge", "--open", "--internal-urls", "http://127.0.0.1:0", "--secret-file")]
    public async Task Process_WithAnotherStore_IsNotReadyAndNamesTheSetting(params string[] command)
    {
        const string Folder = "Storage__Files__Folder";
        string[] arguments = command[^1] == "--secret-file" ? [.. command, _files["secret"]] : command;
        var edge = await StartEdgeAsync(environment: [(Folder, _files["objects"])]);
        await edge.WaitUntilReadyAsync();

        var wrong = await StartAsync([.. arguments, "--brokers", Brokers], [(Folder, _files["other"])]);

        await Wait.UntilAsync(
            async () => (await wrong.GetReadinessAsync()).Contains("Storage:Files:Folder", StringComparison.Ordinal),
            "the readiness check names the setting");
        Assert.False(await wrong.IsReadyAsync());
        Assert.True(await edge.IsReadyAsync());
        if (command[0] != "edge") return;
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await wrong.ListOriginalsAsync());
        Assert.Equal(HttpStatusCode.OK, await edge.ListOriginalsAsync());
    }

    [Fact]
    public async Task Doctor_ForASenderWithOtherCells_Fails()
    {
        (string, string) store = ("Storage__Files__Folder", _files["objects"]);
        string[] command = ["webhooks", "--open", "--brokers", Brokers];
        var sender = await StartAsync(command, [store]);
        await sender.WaitUntilReadyAsync();
        Assert.Equal(0, await sender.RunDoctorAsync());

        await StartAsync(command, [store, ("Queue__Rabbit__Cells", "2")]);

        await Wait.UntilAsync(
            async () => (await sender.GetServiceInfoAsync()).Contains("cellsDiffer", StringComparison.Ordinal),
            "the sender notices the difference");
        Assert.Equal(1, await sender.RunDoctorAsync());
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var member in _members) await member.DisposeAsync();
        _closed.Dispose();
        _files.Dispose();
    }

    private void Write(string name, string text) => _files.Write(name, Encoding.UTF8.GetBytes(text));

    private Task<Member> StartEdgeAsync(
        string secret = "secret", string? brokers = null, string[]? options = null,
        (string, string)[]? environment = null) => StartAsync(
            [
                "edge", "--open", "--internal-urls", "http://127.0.0.1:0", "--brokers", brokers ?? Brokers,
                "--secret-file", _files[secret], .. options ?? [],
            ],
            environment ?? []);

    private Task<Member> StartWorkerAsync(string secret) =>
        StartAsync(["worker", "--kernels", "1", "--brokers", Brokers, "--secret-file", _files[secret]], []);

    private async Task<Member> StartAsync(string[] arguments, (string, string)[] environment)
    {
        var process = MillraceProcess.Start(
            [.. arguments, "--urls", "http://127.0.0.1:0"],
            [
                ("Metering__Enabled", "false"), ("MILLRACE_RABBIT_USER", "millrace"),
                ("Queue__Rabbit__PasswordFile", _files["password"]), ("Queue__Rabbit__QueuePrefix", _prefix),
                ("Queue__Rabbit__Cells", "1"), .. environment,
            ]);
        var member = new Member(process);
        _members.Add(member);
        await process.WaitUntilReadyAsync();
        return member;
    }
}
