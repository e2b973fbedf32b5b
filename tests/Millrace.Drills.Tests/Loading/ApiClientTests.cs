using System.Net;
using System.Net.Sockets;
using Millrace.Harness.Load;

namespace Millrace.Drills.Tests.Loading;

/// <summary>Covers failover between edges and the classification of missing responses.</summary>
public sealed class ApiClientTests : IDisposable
{
    private static readonly byte[] Found = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"u8.ToArray();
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

    private Uri ListenAndRespond()
    {
        var listener = Listen(backlog: 8);
        _ = RespondAsync(listener);
        return GetAddress(listener);
    }

    private static async Task RespondAsync(TcpListener listener)
    {
        var request = new byte[4096];
        while (true)
        {
            try
            {
                using var client = await listener.AcceptTcpClientAsync(Cancel);
                await client.GetStream().ReadAtLeastAsync(request, 1, cancellationToken: Cancel);
                await client.GetStream().WriteAsync(Found, Cancel);
            }
            catch (Exception exception) when (exception is OperationCanceledException or SocketException or IOException)
            {
                return;
            }
        }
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
