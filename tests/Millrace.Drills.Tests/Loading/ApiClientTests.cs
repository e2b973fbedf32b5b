using System.Net;
using System.Net.Sockets;
using Millrace.Drills.Checkers;
using Millrace.Drills.History;
using Millrace.Drills.Loading;
using Millrace.Engines;
using Millrace.Harness.Load;

namespace Millrace.Drills.Tests.Loading;

/// <summary>Covers failover between edges and the classification of missing responses.</summary>
public sealed class ApiClientTests : IDisposable
{
    private const string Found = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";
    private const string Unavailable = "HTTP/1.1 503 Unavailable\r\nConnection: close\r\n\r\n";
    private readonly List<IDisposable> _open = [];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        foreach (var open in _open) open.Dispose();
    }

    [Fact]
    public async Task Send_WhenConnectTimesOut_TriesNextEdge()
    {
        var (deaf, sound) = (await ListenWithFullBacklogAsync(), ListenAndRespond());

        Assert.Equal(200, (await SendAsync([deaf, sound])).Status);
        Assert.Equal(200, (await SendAsync([sound, deaf])).Status);
    }

    [Fact]
    public async Task Send_WhenEveryConnectTimesOut_ReportsNotSent()
    {
        var reply = await SendAsync([await ListenWithFullBacklogAsync()]);

        Assert.Equal((0, Reply.NotSent), (reply.Status, reply.Code));
    }

    [Fact]
    public async Task Send_WhenResponseTimesOut_DoesNotFailOver()
    {
        var reply = await SendAsync(
            [ListenWithoutResponding(), ListenWithoutResponding()], TimeSpan.FromMilliseconds(300));

        Assert.Equal((0, "timeout"), (reply.Status, reply.Code));
    }

    [Theory]
    [InlineData(Operation.Convert, Unavailable + """{"type":"shed","detail":"The lane\nis full."}""", "lane is full")]
    [InlineData(Operation.Poison, Unavailable + "<h1>No server</h1>", "No server")]
    [InlineData(Operation.Convert, "garbage\r\n\r\n", "garbage")]
    public async Task Send_WhenRequestFails_KeepsTheEdgeAndTheReason(string operation, string response, string reason)
    {
        var edge = ListenAndRespond(response);

        var facts = new HistoryIndex([(await SendAsync([edge])).ToEntry(new() { F = operation })]);

        var line = Assert.Single(FailedRequests.Describe(facts, FailedRequests.FindAll(facts), default));
        Assert.Contains(edge.Authority, line, StringComparison.Ordinal);
        Assert.Contains(reason, line, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Send_AfterFailover_KeepsEveryReasonOnlyIfTheRequestFails()
    {
        const string stopping = Unavailable + """{"type":"stopping"}""";
        var (one, other, sound) = (ListenAndRespond(stopping), ListenAndRespond(stopping), ListenAndRespond());

        var failed = await SendAsync([one, other]);

        Assert.All([one, other], edge => Assert.Contains(edge.Authority, failed.Detail, StringComparison.Ordinal));
        Assert.Empty((await SendAsync([sound, one])).Detail);
    }

    private async Task<Reply> SendAsync(IReadOnlyList<Uri> edges, TimeSpan? timeout = null)
    {
        var client = new ApiClient(() => edges, timeout);
        _open.Add(client);
        return await client.SendAsync(HttpMethod.Get, "/", "key", null, null, Cancel);
    }

    // Fills the accept backlog so that the operating system drops further connection attempts.
    private async Task<Uri> ListenWithFullBacklogAsync()
    {
        var listener = Listen(backlog: 0);
        for (var waiting = 0; waiting < 2; waiting++)
        {
            var client = new TcpClient();
            _open.Add(client);
            using var timeout = new CancellationTokenSource(TimeSpan.FromMilliseconds(200), TimeProvider.System);
            try
            {
                await client.ConnectAsync((IPEndPoint)listener.LocalEndpoint, timeout.Token);
            }
            catch (OperationCanceledException)
            {
                // The backlog is full.
            }
        }
        return GetAddress(listener);
    }

    private Uri ListenWithoutResponding() => GetAddress(Listen(backlog: 8));

    private Uri ListenAndRespond(string response = Found)
    {
        var server = RawServer.RespondAndClose(response);
        _open.Add(server);
        return new($"http://{server.Authority}");
    }

    private TcpListener Listen(int backlog)
    {
        var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start(backlog);
        _open.Add(listener);
        return listener;
    }

    private static Uri GetAddress(TcpListener listener) => new($"http://{listener.LocalEndpoint}");
}
